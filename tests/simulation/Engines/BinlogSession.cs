using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>Takes the place of the MySQL session. Each statement is a request of its own, so faults can come between two.</summary>
internal sealed partial class BinlogSession(BinlogEngine engine, BinlogServer server, SimProcess peer)
    : SqlSession<BinlogServer>(engine, server, peer),
        IInstanceSession,
        IBinlogSession
{
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CopyPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private bool _mayDiscardRelayLog;

    // The real session gives up when two checks for signs of life have failed.
    protected override TimeSpan Patience => TimeSpan.FromSeconds(10);

    private GtidKind Notation => Server is MariaDbServer ? GtidKind.MariaDb : GtidKind.Oracle;

    public void AllowDiscardingRelayLog() => _mayDiscardRelayLog = true;

    public async Task SetReadOnlyAsync(bool readOnly, CancellationToken cancellationToken)
    {
        if (!readOnly)
        {
            await Engine.EndFenceRequestsAsync(Key, cancellationToken);
        }

        if (!await ((BinlogEngine)Engine).HasSpaceAsync(Key, Patience))
        {
            throw new InstanceUnreachableException(CallFailure.Timeout.At(Key));
        }

        Server.PromotionSentAt = readOnly ? Server.PromotionSentAt : Engine.World.Now;
        await ChangeAsync(
            readOnly ? "read_only=ON" : "read_only=OFF",
            () => Server.SetReadOnly(readOnly),
            cancellationToken
        );
    }

    public async Task StopReplicationAsync(CancellationToken cancellationToken)
    {
        if (await RunAsync(() => Server.IsReceiving || Server.IsApplying, cancellationToken))
        {
            await ChangeAsync("stop replication", StopBoth, cancellationToken);
        }
    }

    public async Task StopReceiverAsync(CancellationToken cancellationToken)
    {
        if (await RunAsync(MayStartApplier, cancellationToken))
        {
            await ChangeAsync("start the applier", Server.StartApplier, cancellationToken);
        }

        await ChangeAsync("stop the receiver", Server.StopReceiver, cancellationToken);

        bool MayStartApplier() =>
            Server is { SourceHost: not null, IsApplying: false, HasApplierError: false }
            && (Server is MySqlServer || Server.IsReceiving);
    }

    public async Task StartReplicationAsync(CancellationToken cancellationToken)
    {
        var source = await RequireSourceAsync(cancellationToken);
        if (await RunAsync(() => Server is MariaDbServer { IsReceiving: false, IsApplying: false }, cancellationToken))
        {
            await EnsureRelayLogIsExpendableAsync(source, cancellationToken);
        }

        await ChangeAsync("start replication", StartBoth, cancellationToken);
        await UntilAsync(HasSettled, StartPatience, cancellationToken);
        if (!await RunAsync(() => Server.Receiver.IsConnected && Server.IsApplying, cancellationToken))
        {
            throw Refusal("replication did not start");
        }

        bool HasSettled() =>
            Server.Read.File > 0 && Server.Receiver.IsConnected || Server.Receiver.HasFailed || !Server.IsReceiving;
    }

    public async Task ReconnectReceiverAsync(CancellationToken cancellationToken)
    {
        await RequireSourceAsync(cancellationToken);
        if (await RunAsync(() => Server is MariaDbServer { IsApplying: false }, cancellationToken))
        {
            throw Refusal("the receiver is left unchanged, because the applier does not run");
        }

        await ChangeAsync("reconnect the receiver", Reconnect, cancellationToken);

        void Reconnect()
        {
            Server.StopReceiver();
            Server.StartReceiver();
        }
    }

    public Task<ReceiverProgress?> ReadReceiverProgressAsync(CancellationToken cancellationToken)
    {
        var period = TimeSpan.FromSeconds(Server.Setup.ReceiverTimeoutSeconds / 2.0);
        return RunAsync(
            () =>
                Server.Receiver.IsConnected
                    ? new ReceiverProgress(Key, $"{Server.Read} {Server.Heartbeats}", period)
                    : null,
            cancellationToken
        );
    }

    public async Task ResetReplicationAsync(CancellationToken cancellationToken)
    {
        if (await RunAsync(() => Server.SourceHost, cancellationToken) is not null)
        {
            await ChangeSourceAsync(address: null, holder: null, cancellationToken);
        }
    }

    public async Task RepointAsync(InstanceKey source, RepointOptions options, CancellationToken cancellationToken)
    {
        if (options.Position is not null)
        {
            throw NotSimulated("Repointing by position");
        }

        if (options.WasPrimary || await RunAsync(() => Server.SourceHost, cancellationToken) is null)
        {
            await Engine.EndFenceRequestsAsync(Key, cancellationToken);
        }

        var lost = options.WasPrimary ? await PrepareFormerPrimaryAsync(source, cancellationToken) : null;
        await ChangeSourceAsync(source.Host, source.Host, cancellationToken);
        if (lost is { } last)
        {
            await FetchOwnAsync(last, cancellationToken);
        }
    }

    public async Task DetachAsync(CancellationToken cancellationToken)
    {
        var source = await RequireSourceAsync(cancellationToken);
        if (!source.StartsWith(InstanceKey.DetachedPrefix, StringComparison.Ordinal))
        {
            await ChangeSourceAsync(InstanceKey.DetachedPrefix + source, source, cancellationToken);
        }
    }

    public async Task ReattachAsync(CancellationToken cancellationToken)
    {
        var source = await RequireSourceAsync(cancellationToken);
        if (source.StartsWith(InstanceKey.DetachedPrefix, StringComparison.Ordinal))
        {
            await ChangeSourceAsync(source[InstanceKey.DetachedPrefix.Length..], source, cancellationToken);
        }
    }

    public Task<bool> WaitForGtidSetAsync(string gtidSet, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var wanted = GtidSet.Parse(Notation, gtidSet);
        return WaitForApplierAsync(
            () => GtidSet.Parse(Notation, BinlogSnapshot.Executed(Server)).Contains(wanted),
            timeout,
            cancellationToken
        );
    }

    public Task<bool> WaitForRelayLogAppliedAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitForApplierAsync(() => !Server.Relay.Any(), timeout, cancellationToken);

    public Task<bool> WaitForPositionAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        WaitForApplierAsync(
            () => BinlogSnapshot.Coordinates(Server.Applied).CompareTo(position) >= 0,
            timeout,
            cancellationToken
        );

    public Task SetSemiSyncSourceAsync(bool enabled, CancellationToken cancellationToken) =>
        SetAsync("semi-sync source", enabled, () => Server.IsSourceEnabled, Server.SetSourceEnabled, cancellationToken);

    public Task SetSemiSyncReplicaAsync(bool enabled, CancellationToken cancellationToken) =>
        SetAsync(
            "semi-sync replica",
            enabled,
            () => Server.IsReplicaEnabled,
            on => Server.IsReplicaEnabled = on,
            cancellationToken
        );

    public Task SetSemiSyncSafetyAsync(SemiSyncSafety safety, CancellationToken cancellationToken) =>
        SetAsync(
            "semi-sync timeout",
            safety.TimeoutMilliseconds,
            () => Server.TimeoutMilliseconds,
            timeout => Server.TimeoutMilliseconds = timeout,
            cancellationToken
        );

    public Task SetSemiSyncWaitCountAsync(int count, CancellationToken cancellationToken) =>
        count <= 1 ? Task.CompletedTask : throw NotSimulated();

    public Task<ReplicationCredentials?> ReadReplicationCredentialsAsync(CancellationToken cancellationToken) =>
        RunAsync(
            () => Server is MySqlServer { SourceHost: not null } ? new ReplicationCredentials("repl", "repl") : null,
            cancellationToken
        );

    public Task<WaitingCommit?> FindWaitingCommitAsync(CancellationToken cancellationToken) =>
        RunAsync(
            () =>
                Server.Waiting is [var oldest, ..] && Engine.World.Now - oldest.Since >= TimeSpan.FromSeconds(1)
                    ? new WaitingCommit(oldest.Since.Ticks, Gtids.Position(Server.Log[^1]))
                    : null,
            cancellationToken
        );

    public Task<bool> ReleaseCommitAsync(WaitingCommit commit, CancellationToken cancellationToken) =>
        RunAsync(() => Release(commit), cancellationToken);

    public void ExpectReplicas(IReadOnlyList<InstanceKey> replicas) { }

    public void ExpectSwitchover() { }

    public Task TurnAwayReplicasAsync(IReadOnlyList<InstanceKey> replicas, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    // A fence leaves MySQL's events enabled, because super_read_only stops them.
    public Task SetEventsAsync(bool enabled, CancellationToken cancellationToken) =>
        RunAtOnceAsync(() => Server.RunsEvents = enabled || (Server.RunsEvents && Server is MySqlServer));

    public Task SetStandbyNamesAsync(string names, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopWritesAsync(TimeSpan budget, CancellationToken cancellationToken) =>
        SetReadOnlyAsync(readOnly: true, CancellationToken.None);

    public Task BlockCommitsAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task VerifyWriteStopAsync(TimeSpan budget, bool isStrict, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task<bool> HasOwnCommitsAsync(
        InstanceKey successor,
        long firstOwnXid,
        CancellationToken cancellationToken
    ) => Task.FromResult(false);

    private bool Release(WaitingCommit commit)
    {
        if (Server.Waiting is not [var oldest, ..] || oldest.Since.Ticks != commit.QueryId)
        {
            return false;
        }

        Engine.World.TellChange(Engine.Process.Host, Server, "release the waiting commit");
        Server.Release();
        Server.Settle();
        return true;
    }

    private void StopBoth()
    {
        Server.StopReceiver();
        Server.StopApplier();
    }

    private void StartBoth()
    {
        Server.StartReceiver();
        Server.StartApplier();
    }

    private async Task SetAsync<T>(
        string name,
        T value,
        Func<T> read,
        Action<T> write,
        CancellationToken cancellationToken
    )
    {
        if (!EqualityComparer<T>.Default.Equals(await RunAsync(read, cancellationToken), value))
        {
            await ChangeAsync($"{name} = {value}", () => write(value), cancellationToken);
        }
    }

    private async Task<string> RequireSourceAsync(CancellationToken cancellationToken) =>
        await RunAsync(() => Server.SourceHost, cancellationToken) ?? throw Refusal("it is not a replica");

    private async Task<bool> WaitForApplierAsync(
        Func<bool> isReached,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var hasEnded = await UntilAsync(() => isReached() || IsStopped(), timeout, cancellationToken);
        return hasEnded
            && (await RunAsync(isReached, cancellationToken) ? true : throw Refusal("the applier is stopped"));

        bool IsStopped() => Server is { SourceHost: not null, IsApplying: false };
    }

    /// <param name="holder">The server from which unapplied transactions would be fetched again.</param>
    private async Task ChangeSourceAsync(string? address, string? holder, CancellationToken cancellationToken)
    {
        await StopReplicationAsync(cancellationToken);
        await EnsureRelayLogIsExpendableAsync(holder, cancellationToken);
        var name = address is null ? "none" : Engine.World.Find(address)?.ToString() ?? "detached";
        await ChangeAsync($"source = {name}", () => Server.ChangeSource(address), cancellationToken);
    }

    private async Task EnsureRelayLogIsExpendableAsync(string? holder, CancellationToken cancellationToken)
    {
        var unapplied = await RunAsync(
            () => Server.Relay.Where(entry => !Server.HasApplied(entry)).ToList(),
            cancellationToken
        );
        if (_mayDiscardRelayLog || unapplied.Count == 0)
        {
            return;
        }

        var end = Engine.World.Now + CopyPatience;
        while (holder is not null && Engine.World.Now < end)
        {
            var (copy, _) = await Engine.ReadAsync(Key with { Host = holder }, Look, ConnectTimeout, cancellationToken);
            if (copy.HasAll)
            {
                return;
            }

            if (!copy.IsReceiving)
            {
                break;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), Engine.Process.Clock, cancellationToken);
        }

        throw Refusal("that would delete the relay log, which holds transactions that are not applied");

        (bool HasAll, bool IsReceiving) Look(BinlogServer other) =>
            (
                unapplied.TrueForAll(entry => other.HasApplied(entry) || other.Relay.Contains(entry)),
                other.Receiver.IsConnected
            );
    }

    /// <returns>The last of its own transactions that the source has and it lacks.</returns>
    private async Task<Entry?> PrepareFormerPrimaryAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        if (Server is MariaDbServer mariaDb)
        {
            await StopReplicationAsync(cancellationToken);
            await RunAsync(() => mariaDb.ReplicatedPosition = mariaDb.Log[^1], cancellationToken);
        }

        var own = await Engine.RequireAsync(
            source,
            other => other.Log.FindLast(entry => entry.Origin == Server.Number),
            ConnectTimeout,
            cancellationToken
        );
        return own.Number == 0 || await RunAsync(() => Server.HasApplied(own), cancellationToken) ? null : own;
    }

    private async Task FetchOwnAsync(Entry last, CancellationToken cancellationToken)
    {
        await ChangeAsync("borrow a server_id", () => Server.FetchesOwn = true, cancellationToken);
        try
        {
            await StartReplicationAsync(cancellationToken);
            await WaitForApplierAsync(
                () => Server.HasApplied(last) || Server is { IsRefused: true } or { Receiver.HasFailed: true },
                TimeSpan.FromMinutes(10),
                cancellationToken
            );
            if (!await RunAsync(() => Server.HasApplied(last), cancellationToken))
            {
                throw Refusal("the receiver has failed");
            }

            await StopReplicationAsync(cancellationToken);
        }
        catch (InstanceOperationException exception)
        {
            var isRefused = await RunAsync(() => Server.IsRefused, cancellationToken);
            AllowDiscardingRelayLog();
            await ResetReplicationAsync(cancellationToken);
            throw new InstanceOperationException(exception.Message, exception) { IsRefusedBySource = isRefused };
        }
        finally
        {
            await RunAsync(() => Server.FetchesOwn = false, CancellationToken.None);
        }
    }
}
