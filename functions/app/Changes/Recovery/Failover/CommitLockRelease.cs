using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>Ends the clients of a new primary if one of them, such as a backup, holds a lock that blocks every commit.</summary>
public sealed class CommitLockRelease(AccessChecks access, EpochSessionFactory sessions)
{
    /// <summary>Runs after the promotion. The verification reports a lock that remains.</summary>
    public async Task RunAsync(EpochTicket ticket, InstanceKey primary, CancellationToken cancellationToken)
    {
        var held = await access.CheckCommitLockAsync(primary, cancellationToken);
        if (held is not { Status: CheckStatus.Fail })
        {
            return;
        }

        try
        {
            await using var locked = await sessions.OpenAsync(ticket, primary, cancellationToken);
            await locked.ChangeAsync(
                "end-clients",
                $"Kill the client connections on {primary}: one of them holds a lock that blocks every commit.",
                session => session.KillClientConnectionsAsync(cancellationToken),
                cancellationToken
            );
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            // The promotion stands.
        }
    }
}
