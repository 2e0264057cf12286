using Ham4Db.Core.Model;

namespace Ham4Db.Core.Health;

/// <summary>Tells whether the primary's changes reach a replica. Running threads alone do not prove that.</summary>
public static class ReplicationPath
{
    /// <summary>Whether the replica's receiver has stalled, or a replica between it and the primary passes nothing on.</summary>
    public static bool IsInterrupted(ClusterTopology topology, ClusterMember member)
    {
        var primary = topology.Primary?.Key;
        if (member.Key == primary)
        {
            return false;
        }

        var intermediates = topology.AncestorsOf(member.Key).TakeWhile(above => above.Key != primary);
        return member.IsReceiverStalled
            || intermediates.Any(above => PassesNothingOn(above) || IsDeadEnd(above, primary));
    }

    private static bool IsDeadEnd(ClusterMember source, InstanceKey? primary) =>
        primary is not null && source is { IsDemoted: true, Snapshot.IsReplica: false };

    // A standby forwards the WAL that it receives, whether or not it replays it.
    private static bool PassesNothingOn(ClusterMember source) =>
        source is { IsLastCheckValid: true, Snapshot.Replication: { } channel }
        && (source.IsReceiverStalled || !(channel.UsesWal ? channel.IsConnected : channel.IsRunning));
}
