using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>
/// Checks a stored demotion against the facts. The record may be stale: it may come from a backup or from a manager that
/// was away, or an operator may have failed back with SQL. Pure.
/// </summary>
public static class ActingPrimary
{
    /// <summary>Whether a demoted server is in fact the primary: the others replicate from it, and no other writes.</summary>
    /// <param name="topology">The cluster, freshly probed.</param>
    /// <param name="key">The demoted server.</param>
    /// <param name="successor">The server that was to replace it; null if unknown.</param>
    /// <param name="wasPromoted">The promotion of the successor is known to have completed.</param>
    public static bool Is(ClusterTopology topology, InstanceKey key, InstanceKey? successor, bool wasPromoted)
    {
        if (topology.Members.GetValueOrDefault(key) is not { IsLastCheckValid: true, Snapshot.IsReplica: false })
        {
            return false;
        }

        var others = topology.Members.Values.Where(m => m.Key != key && topology.CanonicalKey(m.Key) == m.Key).ToList();
        var followers = topology
            .DescendantsOf(key)
            .Where(m => m is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
            .ToList();
        if (followers.Count == 0 || followers.Count * 2 < others.Count)
        {
            return false;
        }

        var rivals = others.Where(m => MayBePrimary(m, successor)).ToList();
        if (rivals.Count == 0)
        {
            return true;
        }

        // A replica that missed the failover follows the old primary out of ignorance. Only a replica that had moved to
        // the successor and was moved back shows that somebody decided on a failback.
        var wasMovedBack = followers.Exists(m => m.Downtime?.Reason != Downtime.LostInRecovery);
        return wasPromoted && wasMovedBack && rivals.TrueForAll(CannotWrite);
    }

    private static bool MayBePrimary(ClusterMember member, InstanceKey? successor)
    {
        if (member.Key == successor)
        {
            return !member.IsLastCheckValid || !member.Snapshot.IsReplica;
        }

        var isWritable = member is { IsLastCheckValid: true, Snapshot.IsReadOnly: false };
        return !member.Snapshot.IsReplica && (isWritable || !member.IsDemoted);
    }

    private static bool CannotWrite(ClusterMember member) =>
        member.IsLastCheckValid ? member.Snapshot.IsReadOnly : member.RefusesConnections;
}
