using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Sites;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>Takes the place of the PostgreSQL session. Each setting is a request of its own, so faults can come between two.</summary>
internal sealed class PostgreSqlSession(PostgreSqlEngine engine, PostgreSqlServer server, SimProcess peer)
    : SqlSession<PostgreSqlServer>(engine, server, peer),
        IInstanceSession
{
    private static readonly TimeSpan ConnectPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SourceCheck = TimeSpan.FromMilliseconds(300);

    private IReadOnlyList<InstanceKey> _expected = [];

    protected override TimeSpan Patience => TimeSpan.FromSeconds(15);

    public void ExpectReplicas(IReadOnlyList<InstanceKey> replicas) => _expected = replicas;

    public async Task SetReadOnlyAsync(bool readOnly, CancellationToken cancellationToken)
    {
        if (!readOnly)
        {
            await Engine.EndFenceRequestsAsync(Key, cancellationToken);
        }

        var (isStandby, source) = await RunAsync(() => (Server.IsStandby, Server.SourceHost), cancellationToken);
        if (isStandby || !readOnly)
        {
            await UnblockCommitsAsync(cancellationToken);
        }

        if (isStandby && !readOnly && source is not null)
        {
            throw Refusal("only a standby without a source can be promoted");
        }

        await SetDefaultReadOnlyAsync(readOnly, cancellationToken);
        if (isStandby && !readOnly)
        {
            Server.PromotionSentAt = Engine.World.Now;
            await ChangeAsync("promote", Server.Promote, cancellationToken);
            await AwaitPromotionAsync(cancellationToken);
        }
        else if (!isStandby && readOnly)
        {
            await RunAsync(WriteEmptyTransaction, cancellationToken);
        }
    }

    public Task StopWritesAsync(TimeSpan budget, CancellationToken cancellationToken) =>
        SetDefaultReadOnlyAsync(isReadOnly: true, cancellationToken);

    public async Task BlockCommitsAsync(CancellationToken cancellationToken)
    {
        var (isStandby, names) = await RunAsync(() => (Server.IsStandby, Server.StandbyNames), cancellationToken);
        if (!isStandby && !FencedStandbyNames.IsIn(names))
        {
            await SetStandbyNamesAsync(FencedStandbyNames.Around(names), cancellationToken);
        }
    }

    public async Task UnblockCommitsAsync(CancellationToken cancellationToken)
    {
        var names = await RunAsync(() => Server.StandbyNames, cancellationToken);
        if (FencedStandbyNames.IsIn(names))
        {
            await SetStandbyNamesAsync(FencedStandbyNames.Without(names), cancellationToken);
        }
    }

    public Task VerifyWriteStopAsync(TimeSpan budget, bool isStrict, CancellationToken cancellationToken) =>
        RunAsync(WriteEmptyTransaction, cancellationToken);

    public Task StopReplicationAsync(CancellationToken cancellationToken) => StopReceiverAsync(cancellationToken);

    public async Task StopReceiverAsync(CancellationToken cancellationToken)
    {
        var (isStandby, source) = await RunAsync(() => (Server.IsStandby, Server.SourceHost), cancellationToken);
        if (isStandby)
        {
            await ChangeAsync("stop the receiver", () => Server.SetSource(source, isStopped: true), cancellationToken);
        }
    }

    public async Task StartReplicationAsync(CancellationToken cancellationToken)
    {
        var source = await RequireStandbyAsync(cancellationToken);
        if (source is null || source.StartsWith(InstanceKey.DetachedPrefix, StringComparison.Ordinal))
        {
            throw Refusal("it has no source that it could replicate from");
        }

        if (!await RunAsync(() => Server.Receiver.IsConnected, cancellationToken))
        {
            await ChangeAsync(
                "start the receiver",
                () => Server.SetSource(source, isStopped: false),
                cancellationToken
            );
            await WaitForStreamAsync(Key with { Host = source }, cancellationToken);
        }
    }

    /// <summary>A reload wakes a standby that is waiting for its next attempt to connect.</summary>
    public Task ProveReloadAsync(CancellationToken cancellationToken) =>
        RunAsync(Server.Receiver.Wake, cancellationToken);

    public async Task ReconnectReceiverAsync(CancellationToken cancellationToken)
    {
        var (source, isStopped) = await RunAsync(
            () => (Server.SourceHost, Server.IsReceiverStopped),
            cancellationToken
        );
        await ChangeAsync("reconnect the receiver", () => Server.SetSource(source, isStopped), cancellationToken);
    }

    public Task<ReceiverProgress?> ReadReceiverProgressAsync(CancellationToken cancellationToken) =>
        RunAsync(
            () =>
                Server.Receiver.IsConnected
                    ? new ReceiverProgress(Key, $"{Server.Receiver.HeardAt}", HeartbeatPeriod: null)
                    : null,
            cancellationToken
        );

    public async Task ResetReplicationAsync(CancellationToken cancellationToken)
    {
        if (await RunAsync(() => Server.IsStandby, cancellationToken))
        {
            await SetSourceAsync(address: null, cancellationToken);
        }
    }

    public async Task RepointAsync(InstanceKey source, RepointOptions options, CancellationToken cancellationToken)
    {
        await RequireStandbyAsync(cancellationToken);
        await SetSourceAsync(source.Host, cancellationToken);
    }

    public async Task DetachAsync(CancellationToken cancellationToken)
    {
        if (await RequireStandbyAsync(cancellationToken) is { } source)
        {
            await SetSourceAsync(InstanceKey.DetachedPrefix + source.TrimStart('/'), cancellationToken);
        }
    }

    public async Task ReattachAsync(CancellationToken cancellationToken) =>
        await SetSourceAsync((await RequireStandbyAsync(cancellationToken))?.TrimStart('/'), cancellationToken);

    public Task<bool> WaitForGtidSetAsync(string gtidSet, TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitForReplayAsync(WalSet.Parse(gtidSet).End, timeout, cancellationToken);

    public Task<bool> WaitForPositionAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => WaitForReplayAsync((ulong)position.Position, timeout, cancellationToken);

    public Task<bool> WaitForRelayLogAppliedAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        UntilAsync(() => Server.Replayed == Server.Log.Count, timeout, cancellationToken);

    public async Task SetSemiSyncSourceAsync(bool enabled, CancellationToken cancellationToken)
    {
        var (text, connected) = await RunAsync(() => (Server.StandbyNames, ConnectedStandbys()), cancellationToken);
        var set = StandbyNames.Parse(text);
        if (!enabled || (set.Count > 0 && !set.Includes(Server.Host.Name)))
        {
            return;
        }

        var expected = _expected.Select(Engine.Find).OfType<Server>().Select(standby => standby.Host.Name);
        var names = set.Names.Union(connected).Union(expected).Where(name => name != Server.Host.Name);
        var list = new StandbyNames("ANY", 1, [.. names.DefaultIfEmpty("no-standby-is-known")]);
        await SetStandbyNamesAsync(list.ToString(), cancellationToken);
    }

    public Task SetSemiSyncWaitCountAsync(int count, CancellationToken cancellationToken) =>
        count <= 1 ? SetSemiSyncSourceAsync(enabled: true, cancellationToken) : throw NotSimulated();

    public Task SetSemiSyncReplicaAsync(bool enabled, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task SetStandbyNamesAsync(string names, CancellationToken cancellationToken) =>
        ChangeAsync($"synchronous_standby_names = {names}", () => Server.SetStandbyNames(names), cancellationToken);

    public async Task AdmitAsync(string standby, CancellationToken cancellationToken)
    {
        var (text, connected) = await RunAsync(() => (Server.StandbyNames, ConnectedStandbys()), cancellationToken);
        var set = StandbyNames.Parse(text);
        if (
            set.Count > 0
            && !set.Includes(standby)
            && !set.Includes(ManagedStandbyNames.Marker)
            && !FencedStandbyNames.IsIn(text)
            && connected.Count(set.Includes) <= set.Count
        )
        {
            await SetStandbyNamesAsync((set with { Names = [.. set.Names, standby] }).ToString(), cancellationToken);
        }
    }

    public Task<ReplicationCredentials?> ReadReplicationCredentialsAsync(CancellationToken cancellationToken) =>
        RunAsync(
            () => Server.SourceHost is null ? null : new ReplicationCredentials("repl", "repl"),
            cancellationToken
        );

    public Task<StreamingSetup?> ReadStreamingSetupAsync(CancellationToken cancellationToken) =>
        RunAsync<StreamingSetup?>(
            () => new("", HasDelay: false, Server.RequiredStandbys > 0, FreeSenders: 5, FreeSlots: 10, [], []),
            cancellationToken
        );

    public Task<bool> HasOwnCommitsAsync(
        InstanceKey successor,
        long firstOwnXid,
        CancellationToken cancellationToken
    ) => RunAsync(() => Server.Log.Exists(entry => entry.Row != 0 && entry.Number >= firstOwnXid), cancellationToken);

    public void ExpectSwitchover() { }

    public Task TurnAwayReplicasAsync(IReadOnlyList<InstanceKey> replicas, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task SetEventsAsync(bool enabled, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task SetSemiSyncSafetyAsync(SemiSyncSafety safety, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    private List<string> ConnectedStandbys() =>
        [.. Server.Senders.Links.Select(link => link.Replica.Host.Name).Order()];

    private bool WriteEmptyTransaction()
    {
        if (!Server.IsStandby)
        {
            Server.WriteRecord();
        }

        return true;
    }

    private Task SetDefaultReadOnlyAsync(bool isReadOnly, CancellationToken cancellationToken) =>
        ChangeAsync(
            $"default_transaction_read_only = {(isReadOnly ? "on" : "off")}",
            () => Server.SetDefaultReadOnly(isReadOnly),
            cancellationToken
        );

    private Task SetSourceAsync(string? address, CancellationToken cancellationToken)
    {
        var name = address is null ? "none" : Engine.World.Find(address)?.ToString() ?? "detached";
        return ChangeAsync($"source = {name}", () => Server.SetSource(address, isStopped: true), cancellationToken);
    }

    private async Task<string?> RequireStandbyAsync(CancellationToken cancellationToken)
    {
        var (isStandby, source) = await RunAsync(() => (Server.IsStandby, Server.SourceHost), cancellationToken);
        return isStandby
            ? source
            : throw Refusal("it runs as a primary. Only the agent on its host can make it a standby.");
    }

    private async Task AwaitPromotionAsync(CancellationToken cancellationToken)
    {
        if (!await UntilAsync(() => !Server.IsStandby, Patience, cancellationToken))
        {
            throw new InstanceOperationException($"{Key} did not complete its promotion") { MayStillHappen = true };
        }
    }

    private Task<bool> WaitForReplayAsync(ulong position, TimeSpan timeout, CancellationToken cancellationToken) =>
        UntilAsync(
            () => !Server.IsStandby || WalServer.PositionOf(Server.Replayed) >= position,
            timeout,
            cancellationToken
        );

    private async Task WaitForStreamAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        var end = Engine.World.Now + ConnectPatience;
        while (!await UntilAsync(() => Server.Receiver.IsConnected, SourceCheck, cancellationToken))
        {
            var (_, failure) = await Engine.ReadAsync(source, _ => true, SourceCheck, cancellationToken);
            if (failure is { Kind: ProbeFailureKind.Refused, IsRestarting: false })
            {
                throw Refusal($"it does not stream from {source}, which refuses connections.");
            }

            if (Engine.World.Now > end)
            {
                var isReplaying = await RunAsync(() => Server.Replayed < Server.Log.Count, cancellationToken);
                throw new InstanceOperationException($"{Key} does not stream from {source}")
                {
                    MayStillHappen = isReplaying,
                };
            }
        }
    }
}
