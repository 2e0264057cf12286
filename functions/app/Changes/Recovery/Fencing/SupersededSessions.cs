using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Sessions that earlier recoveries and operations of this store have left on a server, because their manager hangs or was cut off. They hold locks and may wake
/// with a change half made. The next recovery or operation kills them, and never any other session.
/// </summary>
public sealed class SupersededSessions(FleetStore store, EngineRegistry engines, TimeProvider time)
{
    // Others before that have been ended by those in between, or have nothing in common with this one.
    private const int EpochsBack = 10;

    /// <summary>Ends those on the server of a session.</summary>
    /// <returns>Whether there were any.</returns>
    /// <exception cref="RecoverySupersededException">The ticket itself is not in charge any more.</exception>
    public async Task<bool> EndAsync(IUncheckedSession session, EpochTicket ticket, CancellationToken cancellationToken)
    {
        var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);
        if (state.Epoch != ticket.Epoch)
        {
            throw new RecoverySupersededException(
                $"{ticket.Uid} (epoch {ticket.Epoch}) was superseded by a newer recovery or operation: the epoch is {state.Epoch}. Nothing was changed."
            );
        }
        try
        {
            return await session.EndLockHoldersAsync([.. Marks(state, ticket)], cancellationToken);
        }
        catch (InstanceOperationException)
        {
            // One that may not be ended is waited for like a stranger's.
            return false;
        }
    }

    /// <summary>Ends the session of a recovery that is over, so that none of its statements can still arrive.</summary>
    /// <returns>False if the server did not respond.</returns>
    public async Task<bool> TryEndAsync(InstanceKey key, RecoveryRecord ended, CancellationToken cancellationToken)
    {
        var ticket = new EpochTicket(ended.ClusterId, ended.Uid, ended.Epoch);
        using var deadline = new Deadline(ProbeTimeouts.Patient, time, cancellationToken);
        try
        {
            await using var session = await engines
                .For(key)
                .OpenUncheckedAsync(key, ProbeTimeouts.Patient, deadline.Token);
            await session.EndLockHoldersAsync([LockMark.Of(ticket.LockName, ticket.Uid, ticket.Epoch)], deadline.Token);
            return true;
        }
        catch (InstanceOperationException exception)
        {
            // A server that has refused would refuse another attempt too.
            return !exception.MayStillHappen;
        }
        catch (Exception exception)
            when (!cancellationToken.IsCancellationRequested
                && exception is InstanceUnreachableException or OperationCanceledException
            )
        {
            return false;
        }
    }

    // By the id too: in another store, perhaps a copy of this one, the same epoch is another's.
    private static IEnumerable<string> Marks(ClusterState state, EpochTicket ticket) =>
        from uid in state
            .RecentRecoveries.Select(r => r.Uid)
            .Take(EpochsBack)
            .Append(state.LastRecovery?.Uid)
            .Append(state.LastOperation?.Uid)
            .Append(ticket.Uid)
            .OfType<string>()
            .Distinct()
        from back in Enumerable.Range(1, EpochsBack)
        where ticket.Epoch > back
        from name in new[] { PrimaryLock.Name, ticket.LockName }
        select LockMark.Of(name, uid, ticket.Epoch - back);
}
