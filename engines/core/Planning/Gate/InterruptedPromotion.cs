using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>A change of the primary that was interrupted, and what the servers show about it now. Pure.</summary>
/// <param name="Topology">The cluster.</param>
/// <param name="Plan">The plan that was being executed.</param>
/// <param name="Promoted">The servers whose promotion was begun.</param>
public sealed record InterruptedPromotion(
    ClusterTopology Topology,
    RecoveryPlan Plan,
    IReadOnlyCollection<InstanceKey> Promoted
)
{
    /// <summary>The recovery has begun to point a server at its candidate, which may then have acknowledged commits.</summary>
    public bool HasMovedReplicas { get; init; }

    /// <summary>The process of the old primary when the change began; null if unknown.</summary>
    public FailedProcess? Process { get; init; }

    private List<ClusterMember> Responding => [.. Topology.Members.Values.Where(member => member.IsLastCheckValid)];

    /// <summary>
    /// Whether a promotion that was begun has changed its candidate's role, or may still do so. A server loses its
    /// source before it is asked to accept writes, except on openGauss, where one command does both.
    /// </summary>
    public static bool MayHaveTakenEffect(InstanceSnapshot candidate) =>
        !candidate.IsReplica || candidate.Key.Engine == DatabaseEngine.OpenGauss;

    /// <summary>
    /// Whether the old primary of an openGauss switchover has yet to step down. Its candidate is promoted only after
    /// that, so the old primary can accept writes again even if the request is still on its way.
    /// </summary>
    public static bool HasKeptRole(InstanceSnapshot old, RecoveryPlan plan, FailedProcess? process) =>
        plan.Kind == RecoveryKind.PlannedTakeover
        && old is { Key.Engine: DatabaseEngine.OpenGauss, IsSuperReadOnly: false, Condition.State: ServerState.Normal }
        && old.Key == plan.OldPrimary
        // The start is computed from an uptime in whole seconds.
        && (old.StartedAt - process?.StartedAt)?.Duration() <= TimeSpan.FromSeconds(1);

    /// <summary>Whether a replica has transactions that a candidate lacks: it has reconnected, or the candidate has lost them.</summary>
    public static bool HasMore(ClusterMember replica, ClusterMember candidate, RecoveryPlan plan)
    {
        var isStopped = replica.Snapshot.Replication?.Receiver == ReplicationThreadState.Stopped;
        if (
            replica.Key == candidate.Key
            || !replica.IsLastCheckValid
            || (isStopped && !plan.HasRestarted(candidate.Snapshot))
        )
        {
            return false;
        }

        // Received WAL can end in a partial record, which a restarted candidate no longer reports.
        var transactions = InstanceTransactions.Of(replica.Snapshot, replica.ErrantGtidSet);
        var theirs = isStopped ? transactions.Executed : transactions.Held;
        var own = InstanceTransactions.Of(candidate.Snapshot, candidate.ErrantGtidSet).Held;
        return theirs is not null && own is not null && theirs.Kind == own.Kind && !own.Contains(theirs);
    }

    /// <summary>How to go on. The recovery checks again under its locks, so a stale observation costs only an attempt.</summary>
    public PromotionCourse Judge()
    {
        var responding = Responding;
        var isOperatorsTurn = responding.Exists(member =>
            member.Key == Plan.OldPrimary || member.Key == Plan.Candidate
                ? member.InMaintenance
                : member is { HasDeparted: false, Snapshot: { IsReadOnly: false, IsReplica: false } }
        );
        var promoted = responding.Exists(member => HasKeptRole(member.Snapshot, Plan, Process)) ? [] : Promoted;
        var isAnySilent = promoted.Except(responding.Select(member => member.Key)).Any();
        if (isOperatorsTurn || isAnySilent)
        {
            return PromotionCourse.Wait;
        }

        var candidate = responding.Find(member => member.Key == Plan.Candidate && promoted.Contains(member.Key));
        if (candidate is not null && MayHaveTakenEffect(candidate.Snapshot) && !IsOvertaken(candidate))
        {
            return PromotionCourse.Complete;
        }

        // An undo refuses while any other server acts as a primary.
        var isUndoable = !responding.Exists(member => member.Key != Plan.OldPrimary && Topology.IsRival(member));
        return isUndoable ? PromotionCourse.Undo : PromotionCourse.Wait;
    }

    private bool IsOvertaken(ClusterMember candidate) =>
        candidate.Snapshot.IsReadOnly
        && Topology
            .ReplicasOf(Plan.OldPrimary)
            .Any(replica => HasMore(replica, candidate, Plan) && (!HasMovedReplicas || HasAllOf(replica, candidate)));

    // Such a candidate has acknowledged nothing of its own, even if replicas have followed it, as in an undone switchover.
    private static bool HasAllOf(ClusterMember replica, ClusterMember candidate) =>
        InstanceTransactions.Of(replica.Snapshot, replica.ErrantGtidSet).Held is { } theirs
        && InstanceTransactions.Of(candidate.Snapshot, "").Held is { } own
        && theirs.Contains(own);
}

/// <summary>How to go on with a change of the primary that ended in doubt.</summary>
public enum PromotionCourse
{
    /// <summary>A server that may have been promoted does not respond, or an operator has taken over.</summary>
    Wait,

    /// <summary>The candidate has left its source, and becomes the primary.</summary>
    Complete,

    /// <summary>The old primary gets its role back.</summary>
    Undo,
}
