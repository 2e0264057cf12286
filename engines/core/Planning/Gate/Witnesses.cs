using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>The direct replicas of a primary whose word counts, split by whether they support a decision.</summary>
/// <param name="Confirming">The replicas that support it.</param>
/// <param name="Missing">The replicas that contradict it or cannot be reached.</param>
public sealed record Witnesses(IReadOnlyList<InstanceKey> Confirming, IReadOnlyList<InstanceKey> Missing)
{
    // The members of a cluster are probed together, so probes of one round end within this time of each other.
    private static readonly TimeSpan ProbeRound = TimeSpan.FromSeconds(1);

    /// <summary>How many replicas count.</summary>
    public int Total => Confirming.Count + Missing.Count;

    /// <summary>How many confirmations are more than half.</summary>
    public int Majority => (Total / 2) + 1;

    /// <summary>
    /// Counts the replicas that confirm the failure of a primary: they answer and do not receive from it. A replica
    /// leaves the count only if the primary reported it gone or an operator downtimed it, and even then it counts again
    /// as soon as it tries to reach the primary and fails.
    /// </summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="primary">The primary that failed.</param>
    /// <param name="leaseWitnesses">The replicas that still renew its write lease. They do so even if they are downtimed or forgotten.</param>
    public static Witnesses OfFailure(
        ClusterTopology topology,
        ClusterMember primary,
        IReadOnlyList<string>? leaseWitnesses = null
    )
    {
        var replicas = topology.LocalReplicasOf(primary.Key);
        var clients = new ReportedClients(primary.Snapshot, topology.ReplicasOf(primary.Key));
        bool IsExcused(ClusterMember replica) =>
            IsDowntimedByOperator(replica) && leaseWitnesses?.Contains(replica.Key.ToString()) != true;
        var counted = replicas.Where(r => CannotConnect(r) || !(IsExcused(r) || IsReportedGone(r, primary, clients)));
        var known = Split(counted, r => r is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: false });
        var forgotten = (leaseWitnesses ?? [])
            .Select(name =>
                InstanceKey.TryParse(name, primary.Key.Engine, primary.Key.Port, out var key) ? key : primary.Key
            )
            .Where(key => !topology.Members.ContainsKey(key));
        return known with { Missing = [.. known.Missing, .. forgotten] };
    }

    /// <summary>
    /// Counts the replicas that answer and still name a living primary as their source. The primary's own report is
    /// ignored here: after a restart behind a partition it reports the whole majority as gone.
    /// </summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="primary">The primary.</param>
    public static Witnesses OfRole(ClusterTopology topology, ClusterMember primary)
    {
        var counted = topology.LocalReplicasOf(primary.Key).Where(r => r.IsLastCheckValid || !IsDowntimedByOperator(r));
        return Split(counted, r => r.IsLastCheckValid);
    }

    /// <summary>Whether a replica tries to reach its source and fails. A stopped receiver does not try.</summary>
    public static bool CannotConnect(ClusterMember replica) =>
        replica.IsLastCheckValid
        && replica.Snapshot.Replication is { Receiver: ReplicationThreadState.Other } or { IsFailingToConnect: true };

    private static Witnesses Split(IEnumerable<ClusterMember> replicas, Func<ClusterMember, bool> confirms)
    {
        var groups = replicas.ToLookup(confirms, r => r.Key);
        return new Witnesses([.. groups[true]], [.. groups[false]]);
    }

    private static bool IsDowntimedByOperator(ClusterMember replica) =>
        replica.Downtime is { Reason: not Downtime.LostInRecovery };

    private static bool IsReportedGone(ClusterMember replica, ClusterMember primary, ReportedClients clients)
    {
        // A replica that was running at the time of the report may only have been about to connect.
        var wasAway =
            replica.Snapshot.Replication is { Receiver: ReplicationThreadState.Stopped }
            || (!replica.IsLastCheckValid && replica.Snapshot.SeenAt + ProbeRound < primary.Snapshot.SeenAt);
        return wasAway && clients.IsGone(replica);
    }
}
