using Ham4Db.Core.Model;
using Ham4Db.Core.Sites;

namespace Ham4Db.Core.Reconciliation;

/// <summary>The part of <see cref="Differences"/> that follows from zones, sites and the rules of single servers.</summary>
internal static class PlacementDifferences
{
    public static IEnumerable<Difference> OfReplica(ClusterTopology topology, ClusterMember replica)
    {
        if (replica.Placement is null || topology.SourceOf(replica.Key) is not { } source)
        {
            yield break;
        }

        // A receiver that has not restarted since the setting was turned off still acknowledges.
        var acknowledges = replica.Snapshot.SemiSync is { ReplicaEnabled: true } or { ReplicaActive: true };
        if (acknowledges && replica.FindReplicaSide(source) == false)
        {
            var obstacle = AwaitsOtherAcknowledgers(topology, source)
                ? "Another replica has to acknowledge first."
                : "";
            yield return new(
                replica.Key,
                DifferenceKind.WrongAcknowledgers,
                $"{replica.Key} acknowledges commits, which its placement forbids.",
                obstacle
            );
        }

        // No source accepts a standby whose WAL has diverged, and each attempt would postpone its rebuild.
        var needsCopy =
            replica is { ErrantGtidSet.Length: > 0, Snapshot.Replication: { UsesWal: true, IsConnected: false } }
            && source.IsLastCheckValid;
        if (!needsCopy && FindSource(topology, replica) is { } wanted)
        {
            // Followers move after the new leader, because each move waits until the leader has caught up with them.
            var hasFailed = StandbyLeader.IsLost(topology, source) || StandbyLeader.IsCutOff(topology, source);
            var becomesLeader = hasFailed && wanted.Key == topology.Primary!.Key;
            var isReady =
                wanted is { IsLastCheckValid: true, Snapshot.Replication: null or { IsRunning: true } }
                && !topology.IsDescendantOf(wanted.Key, replica.Key)
                // One that has missed a failover would pass on what only the former primary has.
                && (wanted.Key == topology.Primary!.Key || topology.IsDescendantOf(wanted.Key, topology.Primary.Key));
            yield return new(
                replica.Key,
                becomesLeader ? DifferenceKind.LostLeader : DifferenceKind.WrongSource,
                $"{replica.Key} replicates from {source.Key}, and its site requires {wanted.Key}.",
                isReady ? "" : $"{wanted.Key} does not replicate."
            );
        }
    }

    /// <summary>A PostgreSQL primary names its acknowledgers, so its list has to follow the placement.</summary>
    public static Difference? OfPrimary(ClusterTopology topology, ClusterMember primary)
    {
        var current = StandbyNames.Parse(primary.Snapshot.SemiSync.SynchronousStandbyNames);
        if (
            !ManagedStandbyNames.AreUsedBy(primary)
            || current.Count == 0
            || primary.Snapshot is not { IsReadOnly: false, WriteBarrier: "" }
        )
        {
            return null;
        }

        var wanted = ManagedStandbyNames.For(topology, primary, current.Count).Names;
        return wanted.Count == 0 || wanted.ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(current.Names)
            ? null
            : new(
                primary.Key,
                DifferenceKind.WrongAcknowledgers,
                $"synchronous_standby_names on {primary.Key} differs from the placement."
            );
    }

    /// <summary>The source that a replica has to move to; null if it may keep its own.</summary>
    public static ClusterMember? FindSource(ClusterTopology topology, ClusterMember replica)
    {
        var (primary, source) = (topology.Primary!, topology.SourceOf(replica.Key)!);
        if (replica.SharesSiteWith(primary))
        {
            return source.SharesSiteWith(primary) ? null : primary;
        }

        var leader = StandbyLeader.Of(topology, replica);
        if (leader?.Key == replica.Key)
        {
            return source.Key == primary.Key ? null : primary;
        }

        return source.SharesSiteWith(replica) && !StandbyLeader.IsLost(topology, source) ? null : leader;
    }

    // Commits would wait if the wrong acknowledger stopped before a right one that is connected had begun.
    private static bool AwaitsOtherAcknowledgers(ClusterTopology topology, ClusterMember source)
    {
        var allowed = topology
            .ReplicasOf(source.Key)
            .Where(replica =>
                replica.MayAcknowledge(source)
                && replica is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true }
            )
            .ToList();
        var required = source.Snapshot.SemiSync.CountRequired();
        return allowed.Count >= required && allowed.Count(AcknowledgingReplicas.IsWilling) < required;
    }
}
