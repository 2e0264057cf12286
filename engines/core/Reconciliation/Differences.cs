using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;

namespace Ham4Db.Core.Reconciliation;

/// <summary>Lists the differences between the desired and the observed state of a cluster. Pure.</summary>
public static class Differences
{
    /// <summary>The differences; none while the role of the primary is undecided.</summary>
    public static IReadOnlyList<Difference> Find(ClusterTopology topology, RecoveryPolicy policy)
    {
        if (topology.Primary is not { IsDemoted: false } primary)
        {
            return [];
        }

        // These need no primary that responds: until they run, no replica can confirm that it has failed.
        var interrupted = topology
            .Desired.Members.Where(entry => entry.WasInterrupted)
            .Select(entry => FindInterruption(topology, entry.Key))
            .OfType<Difference>();
        if (primary.IsUnderElections)
        {
            // An agent takes a manager's unfinished move for an operator's stop. No route changes during an election.
            return primary is { IsLastCheckValid: true, Snapshot.IsReadOnly: false }
                ? [.. interrupted, .. Find(topology, primary, policy).Where(one => IsLeftToManagers(one, topology))]
                : [];
        }

        return primary.IsLastCheckValid ? [.. interrupted, .. Find(topology, primary, policy)] : [.. interrupted];
    }

    // The agents set up the links and the commit settings, and the managers choose the routes.
    private static bool IsLeftToManagers(Difference difference, ClusterTopology topology) =>
        difference.Kind switch
        {
            DifferenceKind.Writable
            or DifferenceKind.StaleConnection
            or DifferenceKind.WrongSource
            or DifferenceKind.LostLeader
            or DifferenceKind.PausedEvents => true,

            // A link to another replica has the ordinary account, which an agent cannot test there.
            DifferenceKind.Credentials => difference.Instance.Engine == DatabaseEngine.MySql
                && topology.SourceOf(difference.Instance) is { } source
                && !topology.IsPrimary(source.Key),
            _ => false,
        };

    private static Difference? FindInterruption(ClusterTopology topology, InstanceKey key)
    {
        var isStopped =
            topology.Members.GetValueOrDefault(key)
                is {
                    IsLastCheckValid: true,
                    IsDemoted: false,
                    Snapshot: { IsReadOnly: true, Replication: { IsDetached: false, ApplierErrorNumber: 0 } channel }
                }
            && !MemberDifferences.HasResumed(key, channel)
            // A released openGauss standby connects to any primary that it finds.
            && !(MemberDifferences.IsStarted(channel) && topology.Members.Values.Any(member => member.IsUnfenced));
        if (
            !isStopped
            || topology.SourceOf(key) is not { IsDemoted: false }
            // A stale primary would overwrite what only its replicas have, or commit with one that is as old.
            || topology.Primary is { LostAtRestart.Length: > 0, Snapshot.IsReadOnly: true }
            || !topology.IsDescendantOf(key, topology.Primary!.Key)
        )
        {
            return null;
        }

        var description = $"A recovery or a restart has left replication stopped on {key}.";
        return new(key, DifferenceKind.GaveUp, description, WhyReserved(topology.Members[key]) ?? "");
    }

    private static IReadOnlyList<Difference> Find(
        ClusterTopology topology,
        ClusterMember primary,
        RecoveryPolicy policy
    )
    {
        var entries = topology.Desired.Members.ToDictionary(entry => entry.Key);
        var differences = topology
            .Members.Values.Where(member => member.Key != primary.Key)
            .SelectMany(member => MemberDifferences.Of(member, entries.GetValueOrDefault(member.Key), topology, policy))
            .ToList();
        if (DurabilityDifference.Find(topology, primary, policy) is { } durability)
        {
            differences.Add(durability.Difference);
        }

        // A repair of the durability writes the whole list too.
        var isListRewritten = differences.Exists(difference =>
            difference.Instance == primary.Key && difference.IsSafe()
        );
        if (!isListRewritten && PlacementDifferences.OfPrimary(topology, primary) is { } names)
        {
            differences.Add(names);
        }
        if (BlocksItsCopy(topology, primary))
        {
            var description =
                $"{primary.Key} cannot be copied while its commits wait, and no replica acknowledges them.";
            differences.Add(new(primary.Key, DifferenceKind.BlockedCopy, description));
        }

        if (HasPausedEvents(topology, primary))
        {
            differences.Add(
                new(primary.Key, DifferenceKind.PausedEvents, $"Scheduled events on {primary.Key} are still disabled.")
            );
        }

        return
        [
            .. differences.Select(difference =>
                difference.IsRejoin() || WhyLeftAlone(topology.Members[difference.Instance]) is not { } reason
                    ? difference
                    : difference with
                    {
                        Obstacle = reason,
                    }
            ),
        ];
    }

    // Enabling an event is a commit, so it waits until a replica acknowledges.
    private static bool HasPausedEvents(ClusterTopology topology, ClusterMember primary) =>
        primary is { HoldsProtectedTerm: true, Snapshot: { IsReadOnly: false, SemiSync.ConnectedReplicas: > 0 } }
        && KnownEvent.AreAnyPaused(primary.Snapshot, topology.Members.Values.Select(member => member.Snapshot));

    // The clone plugin and mariadb-backup both wait for the commits that have begun.
    private static bool BlocksItsCopy(ClusterTopology topology, ClusterMember primary) =>
        primary is { IsDonor: true, Key.Engine: DatabaseEngine.MySql, Snapshot.IsReadOnly: false }
        && primary.Snapshot.SemiSync is { SourceActive: true, ConnectedReplicas: 0, GoesOnAlone: false }
        && topology.Desired.Durability is { Acknowledgers: > 0, WhenTooFew: ShortfallPolicy.Block };

    private static string? WhyReserved(ClusterMember member) =>
        member is { InMaintenance: true } or { Downtime.Reason: not Downtime.LostInRecovery }
            ? $"{member.Key} is downtimed or under maintenance."
            : null;

    /// <summary>Why no repair changes a member; null if one may.</summary>
    internal static string? WhyLeftAlone(ClusterMember member) =>
        WhyReserved(member)
        ?? member switch
        {
            { Snapshot.Replication: { } channel } when IsStoppedOnPurpose(channel) =>
                $"Replication is stopped on {member.Key}.",
            { Snapshot: { IsReadOnly: true, Replication.ApplierErrorNumber: not 0 } } =>
                $"Replication is stopped on {member.Key}.",
            { Key.Engine: DatabaseEngine.OpenGauss } => "Ham4Db does not change the settings of openGauss.",
            _ => null,
        };

    private static bool IsStoppedOnPurpose(ReplicationStatus channel) =>
        channel is { Applier: ReplicationThreadState.Stopped, ApplierErrorNumber: 0 }
        || (
            channel.Receiver == ReplicationThreadState.Stopped
            && !MemberDifferences.HasGivenUp(channel)
            && !channel.IsRefused()
        );
}
