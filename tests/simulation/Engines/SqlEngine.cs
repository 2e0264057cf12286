using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>One manager's connections to simulated servers. It takes the place of the MySQL or PostgreSQL engine.</summary>
internal abstract class SqlEngine<TServer>(World world, SimProcess process) : IDatabaseEngine, IAccessCheck
    where TServer : Server
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<InstanceKey, KeptConnection> _kept = [];
    private readonly Dictionary<InstanceKey, (Task<bool> Confirmed, CancellationTokenSource Withdrawal)> _fences = [];

    public abstract DatabaseEngine Engine { get; }

    public abstract int DefaultPort { get; }

    public bool FenceStops => false;

    public World World => world;

    public SimProcess Process => process;

    public IInstanceControl? Control { get; init; }

    public IAccessCheck Access => this;

    public virtual IStandbyRebuilder? SetBack => null;

    public virtual ICleanShutdown? CleanShutdown => null;

    public TServer? Find(InstanceKey key) =>
        world.Find(key.Host) is TServer server && server.Port == key.Port ? server : null;

    public virtual async Task<ProbeOutcome> ProbeAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var (snapshot, failure) = await ReadAsync(key, Snapshot, timeout, cancellationToken);
        return new(snapshot is null ? null : Stamp(snapshot), failure);
    }

    public async Task<LivenessOutcome> PingAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (outcome, failure) = await ReadAsync(key, KeepAndPing, timeout, cancellationToken);
        return outcome ?? new(IsAlive: false, IsWritable: null, failure);
    }

    public Task WhenDisconnected(InstanceKey key) =>
        _kept.GetValueOrDefault(key) is { Closed.IsCompleted: false } kept
            ? kept.Closed
            : new TaskCompletionSource().Task;

    /// <remarks>The request stays with a hung server until it is answered or withdrawn.</remarks>
    public virtual async Task<bool> TryFenceAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (Find(key) is not { } server)
        {
            return false;
        }

        if (!_fences.TryGetValue(key, out var fence) || fence.Confirmed.IsCompleted)
        {
            var withdrawal = new CancellationTokenSource();
            fence = (SendFenceAsync(server, timeout, withdrawal.Token), withdrawal);
            _fences[key] = fence;
        }

        await Task.WhenAny(fence.Confirmed, Task.Delay(timeout, process.Clock, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return fence.Confirmed.IsCompleted && await fence.Confirmed;
    }

    public virtual Task WithdrawFenceAsync(InstanceKey key, CancellationToken cancellationToken) =>
        EndFenceRequestsAsync(key, cancellationToken);

    /// <summary>Ends this manager's request, and those of all managers that have reached the server.</summary>
    public async Task EndFenceRequestsAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (_fences.Remove(key, out var fence))
        {
            await fence.Withdrawal.CancelAsync();
        }

        await RequireAsync(key, server => ++server.FenceGeneration, ConnectTimeout, cancellationToken);
    }

    public async Task<IInstanceSession> OpenSessionAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var peer = await RequireAsync(key, server => server.Process, timeout, cancellationToken, isNew: true);
        return NewSession(Find(key)!, peer);
    }

    public Task ForgetAsync(InstanceKey key) => Task.CompletedTask;

    public Task<IReadOnlyList<string>> FindMissingGrantsAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => RequireAsync<IReadOnlyList<string>>(key, _ => [], timeout, cancellationToken, isNew: true);

    public Task LogInAsReplicaAsync(
        InstanceKey key,
        ReplicationCredentials credentials,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => RequireAsync(key, _ => true, timeout, cancellationToken, isNew: true);

    public Task<AccountAudit?> AuditAccountsAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => RequireAsync<AccountAudit?>(key, _ => new([]), timeout, cancellationToken, isNew: true);

    public abstract InstanceSnapshot Snapshot(TServer server);

    public InstanceSnapshot Stamp(InstanceSnapshot snapshot) => snapshot with { SeenAt = process.Clock.GetUtcNow() };

    /// <exception cref="InstanceUnreachableException">The server did not respond.</exception>
    public async Task<T> RequireAsync<T>(
        InstanceKey key,
        Func<TServer, T> read,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        bool isNew = false
    )
    {
        if (isNew && Find(key) is { } server)
        {
            process.Connections.Remove(server.Process);
        }

        var (value, failure) = await ReadAsync(key, read, timeout, cancellationToken);
        return failure is null ? value! : throw new InstanceUnreachableException(failure);
    }

    public async Task<(T? Value, ProbeFailure? Failure)> ReadAsync<T>(
        InstanceKey key,
        Func<TServer, T> read,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (Find(key) is not { } server)
        {
            return (default, CallFailure.Refused.At(key));
        }

        var call = new Call<T>(world.Network, process, server) { IsRead = true };
        var reply = await call.SendAsync(answer => answer(read(server)), timeout, cancellationToken);
        if (reply.Failure is not { } failure)
        {
            return (reply.Value, null);
        }

        // The engine tries a new connection after a broken one, and so reports a refusal.
        var kind = failure == CallFailure.Disconnected ? CallFailure.Refused : failure;
        var kept = _kept.GetValueOrDefault(key);
        if (kind == CallFailure.Refused && kept is not null)
        {
            await kept.AwaitEndingAsync(process.Clock).WaitAsync(cancellationToken);
        }

        var isAnnounced = kept?.WasWarned == true;
        var isRestarting = isAnnounced || (kind == CallFailure.Refused && SaysItIsRestarting(server));
        return (default, kind.At(key) with { IsRestarting = isRestarting });
    }

    protected abstract LivenessOutcome Ping(TServer server);

    protected abstract void Fence(TServer server);

    protected abstract IInstanceSession NewSession(TServer server, SimProcess peer);

    protected virtual bool SaysItIsRestarting(TServer server) => false;

    private LivenessOutcome KeepAndPing(TServer server)
    {
        if (_kept.GetValueOrDefault(server.Key())?.Peer != server.Process)
        {
            _kept[server.Key()] = new KeptConnection(world, process, server);
        }

        return Ping(server);
    }

    private async Task<bool> SendFenceAsync(TServer server, TimeSpan timeout, CancellationToken withdrawal)
    {
        try
        {
            // Without a kept connection, the request is sent only if a new one opens in time.
            var peer = _kept.GetValueOrDefault(server.Key())?.TakeForFence();
            peer ??= await RequireAsync(server.Key(), one => one.Process, timeout, withdrawal, isNew: true);
            var generation = server.FenceGeneration;
            var call = new Call<bool>(world.Network, process, server) { Peer = peer };
            var reply = await call.SendAsync(
                answer => answer(Arrive(generation)),
                Timeout.InfiniteTimeSpan,
                withdrawal
            );
            _kept.GetValueOrDefault(server.Key())?.GiveBack();
            return reply.Value;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or OperationCanceledException)
        {
            return false;
        }

        bool Arrive(int generation)
        {
            if (generation != server.FenceGeneration)
            {
                return false;
            }

            Fence(server);
            return true;
        }
    }
}
