using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>
/// A candidate of a protected cluster that fell silent during its promotion. Each of its commits needs a replica, so
/// the replicas show what it cannot say itself. Pure.
/// </summary>
/// <param name="Topology">The cluster.</param>
/// <param name="Plan">The plan that was being executed.</param>
/// <param name="BeganAt">The start of the recovery.</param>
public sealed record SilentCandidate(ClusterTopology Topology, RecoveryPlan Plan, DateTimeOffset BeganAt)
{
    /// <summary>The old primary is silent only because its agent has suspended it, so it follows no server.</summary>
    public bool IsOldSuspended { get; init; }

    /// <summary>The replicas that could acknowledge its commits, whichever source they have now.</summary>
    private IEnumerable<ClusterMember> Acknowledgers =>
        Topology
            .SiteOf(Candidate)
            .Where(member => member.MayAcknowledge(Candidate))
            .Where(member => member.Key != Plan.Candidate && member.Key != Plan.OldPrimary && !member.HasDeparted);

    /// <summary>The acknowledgers, and the other followers, which would diverge with a candidate that returns.</summary>
    public IEnumerable<ClusterMember> ToCutOff =>
        Acknowledgers.UnionBy(Topology.ReplicasOf(Candidate.Key).Where(replica => replica.IsLastCheckValid), replica =>
            replica.Key
        );

    /// <summary>The old primary is down, as a PostgreSQL switchover leaves it.</summary>
    public bool IsOldShutDown => Old.RefusesConnections && Plan.Switchover is { ShutsDown: true };

    private ClusterMember Candidate => Topology.Members[Plan.Candidate!.Value];

    private ClusterMember Old => Topology.Members[Plan.OldPrimary];

    /// <summary>The silent candidate of a plan; null if it speaks for itself, or if its replicas prove nothing.</summary>
    public static SilentCandidate? Find(
        ClusterTopology topology,
        RecoveryPlan plan,
        DateTimeOffset beganAt,
        bool reportsSuspension
    ) =>
        plan is { UsesSemiSync: true, Candidate: { Engine: not DatabaseEngine.OpenGauss } key }
        && topology.Members.GetValueOrDefault(key) is { } candidate
        && (
            candidate is { IsLastCheckValid: false, IsLastCheckPartial: false, IsUnseen: false }
            || WasRestored(topology, candidate, plan)
        )
        && topology.Members.GetValueOrDefault(plan.OldPrimary) is { HoldsProtectedTerm: true } old
        && plan.FindPlannedSet().Length > 0
            ? new(topology, plan, beganAt)
            {
                IsOldSuspended =
                    reportsSuspension && old is { IsLastCheckValid: false, IsSilent: true, LostAtRestart: "" },
            }
            : null;

    /// <summary>What a replica has that has followed it as a primary; null if none proves that the promotion happened.</summary>
    public string? FindProof() =>
        Topology
            .ReplicasOf(Candidate.Key)
            .Where(replica => replica.IsLastCheckValid && HasItsLog(replica.Snapshot) == true)
            .Select(replica => HeldBy(replica.Snapshot)!.ToString())
            .FirstOrDefault();

    /// <summary>Whether the promotion can be undone, because no replica has acknowledged a commit of the candidate.</summary>
    public bool HasCommittedNothing() =>
        (Old.IsLastCheckValid ? !Old.Snapshot.IsReplica : IsOldSuspended || IsOldShutDown)
        && !Topology.FindAbsentMembers().Any()
        && ToCutOff.All(replica => replica.IsLastCheckValid && HasAcknowledgedNothing(replica));

    /// <summary>Whether a replica provably has nothing, and has never had anything, that the old primary lacks.</summary>
    public bool HasAcknowledgedNothing(ClusterMember replica)
    {
        // A restart can discard a relay log, and a restore any log.
        if (
            HasItsLog(replica.Snapshot) != false
            || (replica.MayAcknowledge(Candidate) && replica.FindStart() >= BeganAt)
        )
        {
            return false;
        }

        // A change of the source discards the relay log, so the old primary must still have what is in there.
        return IsOldSuspended
            || HeldBy(replica.Snapshot) is WalSet
            || HeldBy(Old.Snapshot)?.Contains(HeldBy(replica.Snapshot)!) == true;
    }

    // A backup from before its promotion says no more about that than silence does.
    private static bool WasRestored(ClusterTopology topology, ClusterMember candidate, RecoveryPlan plan) =>
        candidate is { IsLastCheckValid: true, Snapshot: { IsReplica: true, IsReadOnly: true } }
        && plan.HasRestarted(candidate.Snapshot)
        && topology
            .ReplicasOf(candidate.Key)
            .Any(replica => OlderState.HasForgottenPromotion(candidate.Snapshot, replica.Snapshot));

    private static GtidSet? HeldBy(InstanceSnapshot server) => InstanceTransactions.Of(server, errant: null).Held;

    /// <returns>Null if the positions cannot be compared.</returns>
    private bool? HasItsLog(InstanceSnapshot replica)
    {
        var planned = Candidate.Snapshot with { ExecutedGtidSet = Plan.FindPlannedSet(), Replication = null };
        return (HeldBy(planned), HeldBy(replica)) switch
        {
            (null, _) or (_, null or { IsEmpty: true }) => null,
            (WalSet before, WalSet held) => held.Timeline > before.Timeline,
            _ => OlderState.Lost(planned, OlderState.SetsOf(replica)).Length > 0,
        };
    }
}
