using System.Diagnostics;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Opens sessions that hold the cluster's lock on the server.</summary>
public sealed class EpochSessionFactory(
    EngineRegistry engines,
    AgentDirectory agents,
    FleetStore store,
    RecoveryTimeline timeline,
    SupersededSessions superseded,
    TimeProvider time
)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    // What was interrupted goes on while the process still loads its driver and TLS, on a busy machine for longer than a server may take.
    private static readonly DateTimeOffset WarmAt = new DateTimeOffset(
        Process.GetCurrentProcess().StartTime
    ).AddSeconds(20);
    private static readonly TimeSpan ColdConnectTimeout = TimeSpan.FromSeconds(10);

    // A step whose process died leaves its lock until the server notices the closed connection.
    private static readonly TimeSpan LockWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    /// <summary>Opens an instance for changes.</summary>
    /// <exception cref="InstanceUnreachableException">It cannot be reached.</exception>
    /// <exception cref="RecoverySupersededException">Another operator holds it.</exception>
    public Task<EpochSession> OpenAsync(EpochTicket ticket, InstanceKey key, CancellationToken cancellationToken) =>
        OpenAsync(ticket, key, endsOwn: false, InCharge(ticket), cancellationToken);

    /// <summary>Opens an instance for a rejoin, which may go on after its recovery for as long as the epoch stays.</summary>
    /// <exception cref="InstanceUnreachableException">It cannot be reached.</exception>
    /// <exception cref="RecoverySupersededException">Another operator holds it.</exception>
    public Task<EpochSession> OpenForRejoinAsync(
        EpochTicket ticket,
        InstanceKey key,
        CancellationToken cancellationToken
    )
    {
        return OpenAsync(ticket, key, endsOwn: false, While(ticket.ClusterId, WhyNot), cancellationToken);

        string? WhyNot(ClusterState state) =>
            state.IsRebuilding(key) ? "The server is being rebuilt."
            : state.Epoch == ticket.Epoch ? null
            : $"The cluster's epoch is {state.Epoch} and not {ticket.Epoch}: a newer recovery is responsible for {key}.";
    }

    /// <summary>Opens an instance for work that has no epoch, and that a stored decision allows instead.</summary>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="key">The instance.</param>
    /// <param name="whyNot">Why the decisions no longer allow the work; null if they do.</param>
    /// <param name="lockWait">How long to wait for the cluster's lock.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The session, and whether it holds the lock.</returns>
    /// <exception cref="InstanceUnreachableException">It cannot be reached.</exception>
    public async Task<(EpochSession Session, bool HasLock)> OpenWhileAsync(
        string clusterId,
        InstanceKey key,
        Func<ClusterState, string?> whyNot,
        TimeSpan lockWait,
        CancellationToken cancellationToken
    )
    {
        var session = await ConnectAsync(key, cancellationToken);
        try
        {
            // If this process is suspended after a check, the server closes the session before a late change.
            await session.LimitSilenceAsync(FailoverTimeouts.PromotionSessionIdle, cancellationToken);
            var ticket = new EpochTicket(clusterId, Uid: "", Epoch: 0);
            var hasLock = await session.TryLockAsync(ticket.LockName, lockWait, cancellationToken);
            return (new EpochSession(session, ticket, While(clusterId, whyNot), timeline), hasLock);
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Kills the recovery's own earlier session on an instance, and opens a new one. Holding the lock then proves that
    /// no queued or delayed statement of that session can take effect.
    /// </summary>
    public Task<EpochSession> ReplaceAsync(EpochTicket ticket, InstanceKey key, CancellationToken cancellationToken) =>
        OpenAsync(ticket, key, endsOwn: true, InCharge(ticket), cancellationToken);

    private Func<CancellationToken, Task<ClusterState>> InCharge(EpochTicket ticket) =>
        cancellationToken => EpochSession.EnsureInChargeAsync(store, ticket, cancellationToken);

    private Func<CancellationToken, Task<ClusterState>> While(string clusterId, Func<ClusterState, string?> whyNot) =>
        async cancellationToken =>
        {
            var state = await store.States.GetAsync(clusterId, cancellationToken);
            return whyNot(state) is { } reason ? throw new InstanceOperationException(reason) : state;
        };

    private async Task<IInstanceSession> ConnectAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        await agents.LoadForAsync([key]);
        var timeout = time.GetUtcNow() < WarmAt ? ColdConnectTimeout : ConnectTimeout;
#pragma warning disable RS0030 // This is the call that the ban leaves.
        return await engines.For(key).OpenSessionAsync(key, timeout, cancellationToken);
#pragma warning restore RS0030
    }

    private async Task<EpochSession> OpenAsync(
        EpochTicket ticket,
        InstanceKey key,
        bool endsOwn,
        Func<CancellationToken, Task<ClusterState>> ensureInChargeAsync,
        CancellationToken cancellationToken
    )
    {
        var session = await ConnectAsync(key, cancellationToken);
        try
        {
            session.ActFor(ticket.Uid, ticket.Epoch);
            if (endsOwn)
            {
                await session.EndLockHoldersAsync(
                    [LockMark.Of(ticket.LockName, ticket.Uid, ticket.Epoch)],
                    cancellationToken
                );
            }

            if (!await session.TryLockAsync(ticket.LockName, Moment, cancellationToken))
            {
                await SwitchOverAsync(session, ticket, cancellationToken);
            }
            return new EpochSession(session, ticket, ensureInChargeAsync, timeline);
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    // A manager that hangs, or was cut off, keeps its sessions.
    private async Task SwitchOverAsync(
        IInstanceSession session,
        EpochTicket ticket,
        CancellationToken cancellationToken
    )
    {
        await superseded.EndAsync(session, ticket, cancellationToken);
        if (await session.TryLockAsync(ticket.LockName, LockWait, cancellationToken))
        {
            return;
        }
        var who = await session.DescribeLockHolderAsync(ticket.LockName, cancellationToken);
        throw new RecoverySupersededException(
            $"Another operator holds the lock '{ticket.LockName}' on {session.Key}{(who.Length > 0 ? $": {who}" : "")}. Nothing was changed there."
        );
    }
}
