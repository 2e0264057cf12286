using Ham4Db.Core.Ports;
using Ham4Db.Functions.History;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.State.Recovery;

namespace Ham4Db.Functions.Recovery.Replicas;

/// <summary>Undoes the cutting off of replicas when a recovery does not go on.</summary>
public sealed class ReplicationRestarter(EpochSessionFactory guard)
{
    /// <summary>Starts replication on the given replicas.</summary>
    /// <returns>What went wrong, a sentence each.</returns>
    public async Task<IReadOnlyList<string>> RestartAsync(
        EpochTicket ticket,
        IEnumerable<InstanceKey> replicas,
        CancellationToken cancellationToken
    )
    {
        var problems = await Task.WhenAll(replicas.Select(key => RestartAsync(ticket, key, cancellationToken)));
        return [.. problems.OfType<string>()];
    }

    private async Task<string?> RestartAsync(EpochTicket ticket, InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            await using var replica = await guard.OpenAsync(ticket, key, cancellationToken);
            await replica.ChangeAsync(
                RecoveryTimeline.Restart,
                $"Start replication on {key} again, because the recovery was aborted.",
                session => session.StartReplicationAsync(cancellationToken),
                cancellationToken
            );
            return null;
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            return $"Replication on {key} could not be started again: {exception.Message}";
        }
    }
}
