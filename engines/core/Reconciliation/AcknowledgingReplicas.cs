using Ham4Db.Core.Model;

namespace Ham4Db.Core.Reconciliation;

/// <summary>Finds the replicas that can acknowledge a primary's commits now.</summary>
internal static class AcknowledgingReplicas
{
    /// <summary>The connected direct replicas that acknowledge, or would if the primary asked them to.</summary>
    public static List<ClusterMember> Of(ClusterTopology topology, ClusterMember primary) =>
        [
            .. topology
                .ReplicasOf(primary.Key)
                .Where(replica => replica is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
                .Where(replica => IsWilling(replica) && replica.MayAcknowledge(primary)),
        ];

    /// <summary>A MySQL replica decides for itself whether it acknowledges. For a standby, the primary decides.</summary>
    public static bool IsWilling(ClusterMember replica) =>
        replica.Key.Engine != DatabaseEngine.MySql || replica.Snapshot.SemiSync.ReplicaEnabled;

    /// <summary>Whether a standby's replay is delayed or paused. It then neither follows a new timeline nor confirms a replay.</summary>
    public static bool HoldsBackReplay(ClusterMember replica) =>
        replica.Snapshot.Replication
            is { UsesWal: true }
                and ({ DelaySeconds: > 0 } or { Applier: ReplicationThreadState.Stopped });

    /// <summary>Whether a replica acknowledges only after a reconnect. MariaDB can also need the source side to be on first.</summary>
    public static bool MustReconnect(ClusterMember replica, ClusterMember primary) =>
        replica.Snapshot is { SemiSync.AwaitsReconnect: true, Replication.IsConnected: true }
        && primary.Snapshot
            is { SemiSync.SourceEnabled: true }
                or { SemiSync.IsAvailable: true, Flavor: not ServerFlavor.MariaDb };
}
