using Ham4Db.Core.Model;
using Ham4Db.Core.Sites;

namespace Ham4Db.Core.Reconciliation;

/// <summary>
/// In a protected cluster, a complete synchronous_standby_names stays complete. Each server has its own list,
/// which lacks the members that were added since its last term, or were down at its promotion. Pure.
/// </summary>
internal static class ListedStandbys
{
    /// <summary>The value of <see cref="DesiredDurability.AllListedOn"/> after this observation.</summary>
    public static InstanceKey? Learn(DesiredDurability before, ClusterTopology topology, ClusterMember primary)
    {
        var stored = before.AllListedOn;
        if (FindList(primary) is not { } list)
        {
            return stored;
        }

        // A member that has missed the promotion does not follow this primary yet.
        var expected = topology.Members.Values.Where(member =>
            member.Key != primary.Key && IsEligible(member) && !IsCascading(topology, member, primary)
        );
        if (expected.All(member => list.Includes(member.Snapshot.SemiSync.StandbyName)))
        {
            return primary.Key;
        }

        // Only an operator takes a member off a primary's list, or leaves one out of a list that was complete.
        var earlier = StandbyNames.Parse(before.ConfirmedOn == primary.Key ? before.StandbyNames : "");
        var isTakenOff = expected
            .Select(member => member.Snapshot.SemiSync.StandbyName)
            .Any(name => earlier.Includes(name) && !list.Includes(name));
        return isTakenOff || (stored == primary.Key && FindUnlisted(topology, primary, list).Count > 0) ? null : stored;
    }

    /// <summary>The names that the primary's list is to get now.</summary>
    public static IReadOnlyList<string> FindOwed(ClusterTopology topology, ClusterMember primary) =>
        primary.HoldsProtectedTerm
        && topology.Desired.Durability.AllListedOn is { } earlier
        && earlier != primary.Key
        && FindList(primary) is { } list
            ? FindUnlisted(topology, primary, list)
            : [];

    /// <summary>The names that a candidate's list needs before its promotion: the members that were listed until now.</summary>
    public static IReadOnlyList<string> FindInherited(ClusterTopology topology, ClusterMember candidate)
    {
        var desired = topology.Desired.Durability;
        var isKept =
            desired.AllListedOn is not null && topology.Members.Values.Any(member => member.HoldsProtectedTerm);
        var earlier = StandbyNames.Parse(isKept ? desired.StandbyNames : "");
        return
        [
            .. topology
                .Members.Values.Where(member => member.Key != candidate.Key && IsEligible(member))
                .Select(member => member.Snapshot.SemiSync.StandbyName)
                .Where(name => name.Length > 0 && earlier.Includes(name)),
        ];
    }

    private static StandbyNames? FindList(ClusterMember primary) =>
        primary is { Key.Engine: DatabaseEngine.PostgreSql, Snapshot: { IsReadOnly: false, WriteBarrier: "" } }
        && !ManagedStandbyNames.AreUsedBy(primary)
        && StandbyNames.Parse(primary.Snapshot.SemiSync.SynchronousStandbyNames) is { Count: > 0 } list
            ? list
            : null;

    private static List<string> FindUnlisted(ClusterTopology topology, ClusterMember primary, StandbyNames list) =>
        [
            .. AcknowledgingReplicas
                .Of(topology, primary)
                .Where(standby => IsEligible(standby) && !standby.IsRebuilding)
                .Select(standby => standby.Snapshot.SemiSync.StandbyName)
                .Where(name => name.Length > 0 && !list.Includes(name)),
        ];

    private static bool IsEligible(ClusterMember member) =>
        member is { HasDeparted: false, Snapshot.Replication: not { DelaySeconds: > 0 } };

    private static bool IsCascading(ClusterTopology topology, ClusterMember member, ClusterMember primary) =>
        member is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true }
        && topology.SourceOf(member.Key) is { } source
        && source.Key != primary.Key
        && topology.Desired.Find(member.Key) is not { FormerSource: not null };
}
