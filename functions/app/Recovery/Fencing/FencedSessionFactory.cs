using System.Diagnostics;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Agents;
using Ham4Db.Functions.History;
using Ham4Db.Functions.Sessions;
using Ham4Db.Functions.State.Recovery;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Recovery.Fencing;

/// <summary>Opens sessions that hold the cluster's lock on the server.</summary>
public sealed class FencedSessionFactory(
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
    public Task<FencedSession> OpenAsync(FencingToken ticket, InstanceKey key, CancellationToken cancellationToken) =>
        OpenAsync(ticket, key, endsOwn: false, cancellationToken);

    /// <summary>
    /// Kills the recovery's own earlier session on an instance, and opens a new one. Holding the lock then proves that
    /// no queued or delayed statement of that session can take effect.
    /// </summary>
    public Task<FencedSession> ReplaceAsync(
        FencingToken ticket,
        InstanceKey key,
        CancellationToken cancellationToken
    ) => OpenAsync(ticket, key, endsOwn: true, cancellationToken);

    private async Task<FencedSession> OpenAsync(
        FencingToken ticket,
        InstanceKey key,
        bool endsOwn,
        CancellationToken cancellationToken
    )
    {
        await agents.LoadForAsync([key]);
        var session = await engines
            .For(key)
            .OpenSessionAsync(key, time.GetUtcNow() < WarmAt ? ColdConnectTimeout : ConnectTimeout, cancellationToken);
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
                await TakeOverAsync(session, ticket, cancellationToken);
            }
            return new FencedSession(session, ticket, store, timeline);
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    // A manager that hangs, or was cut off, keeps its sessions.
    private async Task TakeOverAsync(IInstanceSession session, FencingToken ticket, CancellationToken cancellationToken)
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
