using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Undoes the cutting off of replicas when a recovery does not go on.</summary>
public sealed class ReplicationRestarter(EpochSessionFactory guard, ReplicaStart start)
{
    /// <summary>Starts replication on replicas of the recovered server. Those that were <paramref name="moved"/> return to it first.</summary>
    /// <returns>What went wrong, a sentence each.</returns>
    public async Task<IReadOnlyList<string>> RestartAsync(
        RecoveryStepInput input,
        IEnumerable<InstanceKey> replicas,
        CancellationToken cancellationToken,
        IReadOnlyCollection<InstanceKey>? moved = null
    )
    {
        var problems = await Task.WhenAll(
            replicas.Select(key => RestartAsync(input, key, moved?.Contains(key) == true, cancellationToken))
        );
        return [.. problems.OfType<string>()];
    }

    private async Task<string?> RestartAsync(
        RecoveryStepInput input,
        InstanceKey key,
        bool wasMoved,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // The session that stopped the receiver may have timed out, and its stop must not arrive after this start.
            await using var replica = await guard.ReplaceAsync(input.Ticket, key, cancellationToken);
            await replica.ChangeAsync(
                RecoveryTimeline.Restart,
                $"Start replication on {key} again, because the recovery was aborted.",
                async session =>
                {
                    if (wasMoved)
                    {
                        await Repointing.RunAsync(session, new SourceChange(input.Request.Primary), cancellationToken);
                    }

                    await start.RunAsync(session, input.Request.Primary, cancellationToken);
                },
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
