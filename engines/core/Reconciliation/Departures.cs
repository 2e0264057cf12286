using Ham4Db.Core.Model;

namespace Ham4Db.Core.Reconciliation;

/// <summary>
/// Tells a replica that an operator took out of the cluster from one that was promoted by hand. It has departed if it
/// became writable while the primary kept working, and then it is no rival of the primary or of a successor. Pure.
/// </summary>
public static class Departures
{
    // The members of a cluster are probed together.
    private static readonly TimeSpan ProbeRound = TimeSpan.FromSeconds(1);

    /// <summary>Whether a member neither replicates nor has replicas. One that has replicas is a rival again.</summary>
    public static bool IsAlone(ClusterTopology topology, ClusterMember member) =>
        member.Snapshot.Replication
            is null
                or { Receiver: ReplicationThreadState.Stopped, Applier: ReplicationThreadState.Stopped }
        && !member.IsDemoted
        && member.Key != topology.Primary?.Key
        && topology.ReplicasOf(member.Key).Count == 0;

    /// <summary>The entry after an observation in which the primary responds.</summary>
    internal static DesiredMember Learn(DesiredMember entry, bool isSamePrimary, ClusterTopology topology)
    {
        var member = topology.Members[entry.Key];
        var hasDeparted =
            IsAlone(topology, member) && (entry.HasDeparted || (isSamePrimary && IsLeaving(member, topology)));
        return hasDeparted == entry.HasDeparted ? entry : entry with { HasDeparted = hasDeparted };
    }

    // On openGauss, a recovery stops one of two primaries instead.
    private static bool IsLeaving(ClusterMember member, ClusterTopology topology)
    {
        var primary = topology.Primary!;
        var isPrimaryWorking =
            !primary.Snapshot.IsReadOnly
            && primary.LastChecked + ProbeRound >= member.LastChecked
            && topology
                .ReplicasOf(primary.Key)
                .Any(replica => replica is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true });
        return isPrimaryWorking
            && member
                is { IsLastCheckValid: true, Snapshot.IsReadOnly: false, Key.Engine: not DatabaseEngine.OpenGauss };
    }
}
