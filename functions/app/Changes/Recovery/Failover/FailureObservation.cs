using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>The cluster before the failover changes anything.</summary>
/// <param name="Topology">Fresh probes of all members but the old primary.</param>
/// <param name="Plan">The plan on those probes.</param>
/// <param name="Ping">The old primary's answer.</param>
/// <param name="Silent">Replicas that call themselves connected, but whose heartbeats are still overdue.</param>
/// <param name="HasIsolated">An earlier run or attempt of this recovery has stopped receivers.</param>
internal sealed record FailureObservation(
    ClusterTopology Topology,
    RecoveryPlan Plan,
    LivenessOutcome Ping,
    IReadOnlyList<InstanceKey> Silent,
    bool HasIsolated
)
{
    /// <summary>Whether the primary is still silent, but one of the monitor's witnesses no longer confirms it.</summary>
    public bool Lacks(IReadOnlyList<InstanceKey> witnesses)
    {
        var confirming = Topology.ReplicasOf(Plan.OldPrimary).Where(Witnesses.CannotConnect).Select(r => r.Key);
        return !Ping.IsAlive && witnesses.Except(confirming).Except(Silent).Any();
    }

    // Another manager may have stopped the receivers of the monitor's witnesses since, and then hung.
    public ClusterTopology AsWitnessed(IReadOnlyList<InstanceKey> witnesses)
    {
        var stopped = Topology
            .Members.Values.Where(m => m.Snapshot.Replication?.Receiver == ReplicationThreadState.Stopped)
            .Select(m => m.Key);
        var confirming = stopped.Intersect(witnesses).Concat(Silent).ToHashSet();
        var members = Topology.Members.Values.Select(m => confirming.Contains(m.Key) ? m.AsDisconnected() : m);
        return new ClusterTopology(Topology.ClusterId, members, Topology.Alias) { FormerAlias = Topology.FormerAlias };
    }

    /// <summary>Whether the old primary's process is known to be gone.</summary>
    public bool IsDown(RecoveryRequest request) =>
        Ping.Failure is { IsDown: true }
        || (Ping.Failure is { Kind: not ProbeFailureKind.Timeout } && request.Outage is { IsProcessDown: true })
        || (Ping.Failure?.IsRefusedByServer() == true && request.Outage is null);

    /// <summary>The result of a failover that must not continue.</summary>
    public PreparedRecovery Refuse(string reason) => PreparedRecovery.Of(Plan, Topology, reason);
}
