using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Detaches replicas that a failover leaves behind, so that none follows the old primary again by accident when that is back.</summary>
public sealed class LostReplicaDetacher(TopologyReader reader, EpochSessionFactory guard, Ham4DbOptions options)
{
    /// <summary>Detaches the replicas for which the plan says so, and those that were to move and did not. Run twice, it finds them detached.</summary>
    /// <param name="input">The recovery.</param>
    /// <param name="lost">Replicas that were to move and did not.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>What went wrong, a sentence each.</returns>
    public async Task<IReadOnlyList<string>> DetachAsync(
        RecoveryStepInput input,
        IReadOnlyList<InstanceKey> lost,
        CancellationToken cancellationToken
    )
    {
        var planned = input.Plan!.Steps.Where(s => s.Kind == PlanStepKind.Detach).Select(s => s.Target);
        var unmoved =
            options.DetachLostReplicasAfterMasterFailover && input.Plan.Kind == RecoveryKind.DeadPrimary ? lost : [];
        var problems = await Task.WhenAll(
            planned.Concat(unmoved).Distinct().Select(key => DetachAsync(input, key, cancellationToken))
        );
        return [.. problems.Where(p => p.Length > 0)];
    }

    private async Task<string> DetachAsync(
        RecoveryStepInput input,
        InstanceKey key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var replica = await guard.OpenAsync(input.Ticket, key, cancellationToken);
            var snapshot = await replica.Session.ProbeAsync(cancellationToken);
            // A replica that is configured to follow the new primary, or that an operator has moved, does not follow the old one.
            if (
                !snapshot.IsReplica
                || await reader.SourceOfAsync(input.Ticket.ClusterId, snapshot, cancellationToken) is not { } source
                || source == input.Plan!.Candidate
            )
            {
                return "";
            }
            if (HasOnlyCopy(snapshot))
            {
                return await KeepRelayLogAsync(replica, source, cancellationToken);
            }
            await replica.ChangeAsync(
                "detach",
                $"Detach {key} from {source}: it is left behind.",
                session => session.DetachAsync(cancellationToken),
                cancellationToken
            );
            return "";
        }
        catch (InstanceUnreachableException)
        {
            // An unreachable replica cannot be detached, so it gets a downtime.
            return "";
        }
        catch (Exception exception) when (exception is InstanceOperationException or RecoveryStoppedException)
        {
            return $"{key} was left behind and could not be detached: {exception.Message}";
        }
    }

    /// <summary>Whether it may have received what it has not applied: a server that is given another source throws that away, and the one that sent it is gone.</summary>
    private static bool HasOnlyCopy(InstanceSnapshot snapshot)
    {
        if (snapshot.Replication is not { } status)
        {
            return false;
        }
        if (!status.UsesGtid || status.RetrievedGtidSet.Length == 0)
        {
            return status.Read.CompareTo(status.Executed) > 0;
        }
        var isApplied =
            GtidSet.TryParse(snapshot.GtidKind, status.RetrievedGtidSet, out var received)
            && GtidSet.TryParse(snapshot.GtidKind, snapshot.ExecutedGtidSet, out var executed)
            && executed.Contains(received);
        return !isApplied;
    }

    // With its receiver stopped it follows no source either, and keeps its relay log. MariaDB keeps it only without GTID positioning.
    private static async Task<string> KeepRelayLogAsync(
        EpochSession replica,
        InstanceKey source,
        CancellationToken cancellationToken
    )
    {
        await replica.ChangeAsync(
            RecoveryTimeline.StopReceiver,
            $"Stop receiving on {replica.Key}: it is left behind, with its relay log.",
            async session =>
            {
                await session.StopReceiverAsync(cancellationToken);
                if (
                    (await session.ProbeAsync(cancellationToken)).Replication is
                    { UsesMariaDbGtid: true, Applier: ReplicationThreadState.Stopped }
                )
                {
                    await session.Binlog.SetGtidPositioningAsync(enabled: false, cancellationToken);
                }
            },
            cancellationToken
        );
        return $"{replica.Key} was left behind and not detached from {source}: it has received transactions that it has not applied, and its relay log may be the only place that still has them. "
            + "Its receiver is stopped. "
            + "Start only its applier and inspect its data before you repoint it.";
    }
}
