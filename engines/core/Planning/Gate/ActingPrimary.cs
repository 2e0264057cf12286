using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>
/// Checks a stored demotion against the facts. The record may be stale: it may come from a backup or from a manager that
/// was away, or an operator may have failed back with SQL. Pure.
/// </summary>
public static class ActingPrimary
{
    /// <summary>What the facts say about a demoted server.</summary>
    /// <param name="topology">The cluster, freshly probed.</param>
    /// <param name="key">The demoted server.</param>
    /// <param name="successor">The server that was to replace it; null if unknown.</param>
    /// <param name="moved">The successor and the replicas that followed it; empty unless its promotion completed.</param>
    public static DemotionVerdict Judge(
        ClusterTopology topology,
        InstanceKey key,
        InstanceKey? successor,
        IReadOnlyCollection<InstanceKey> moved
    )
    {
        if (
            topology.Members.GetValueOrDefault(key) is not { IsLastCheckValid: true, Snapshot.IsReplica: false } demoted
        )
        {
            return DemotionVerdict.Stands;
        }

        var others = topology.Members.Values.Where(m => m.Key != key && topology.CanonicalKey(m.Key) == m.Key).ToList();
        var rivals = others.FindAll(m => MayBePrimary(m, successor));
        if (rivals.Exists(m => m is { IsLastCheckValid: true, Snapshot.IsReadOnly: false }))
        {
            return DemotionVerdict.Stands;
        }

        // A successor that was restored from a backup follows its old source again, although no operator has failed back.
        if (demoted.Snapshot.IsReadOnly && others.Exists(m => moved.Contains(m.Key) && HasMore(m, demoted)))
        {
            return DemotionVerdict.Stands;
        }

        var followers = topology
            .DescendantsOf(key)
            .Where(m => m is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
            .ToList();
        var isFollowedByHalf = followers.Count > 0 && followers.Count * 2 >= others.Count;
        if (isFollowedByHalf && rivals.Count == 0)
        {
            return DemotionVerdict.IsPrimary;
        }

        // A replica that missed the failover follows the old primary out of ignorance. Only a member that had moved to
        // the successor and was moved back shows that an operator decided on a failback.
        // The server's own list of replicas is no evidence: it keeps the connections of before a partition for minutes.
        var wasFailedBack = followers.Exists(m => moved.Contains(m.Key));
        if (!wasFailedBack)
        {
            return DemotionVerdict.Stands;
        }

        // A replica that is restored from a backup moves back too, so a read-only server must wait for its successor.
        var areRivalsRuledOut = rivals.TrueForAll(m =>
            m.IsLastCheckValid || (m.RefusesConnections && !demoted.Snapshot.IsReadOnly)
        );
        return isFollowedByHalf && areRivalsRuledOut ? DemotionVerdict.IsPrimary : DemotionVerdict.InDoubt;
    }

    private static bool HasMore(ClusterMember member, ClusterMember demoted) =>
        member.IsLastCheckValid
        && InstanceTransactions.Of(member.Snapshot, errant: null).Held is { } theirs
        && InstanceTransactions.Of(demoted.Snapshot, errant: null).Held is { } own
        && theirs.Kind == own.Kind
        && !own.Contains(theirs);

    private static bool MayBePrimary(ClusterMember member, InstanceKey? successor)
    {
        if (member.Key == successor)
        {
            return !member.IsLastCheckValid || !member.Snapshot.IsReplica;
        }

        var isWritable = member is { IsLastCheckValid: true, Snapshot.IsReadOnly: false };
        return !member.Snapshot.IsReplica && (isWritable || !member.IsDemoted);
    }
}
