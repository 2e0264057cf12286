using Ham4Db.Core.Planning;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>Records what an ended change of the primary has left undone, so that the reconciler completes it. Pure.</summary>
internal static class UnfinishedTransitions
{
    private static readonly HashSet<string> StopsWrites = [RecoveryTimeline.Fence, RecoveryTimeline.Demote];
    private static readonly HashSet<string> RestoresWrites = [RecoveryTimeline.Unfence, RecoveryTimeline.UndoDemotion];
    private static readonly HashSet<string> StopsReplica =
    [
        RecoveryTimeline.StopReceiver,
        RecoveryTimeline.CutOff,
        RecoveryTimeline.WaitForApply,
        RecoveryTimeline.Promote,
    ];
    private static readonly HashSet<string> StartsReplica = [RecoveryTimeline.Repoint, RecoveryTimeline.Restart];

    /// <summary>The decisions after a recovery that has reported its outcome.</summary>
    /// <param name="closed">The decisions in which it has ended.</param>
    /// <param name="recovery">The recovery as it ran.</param>
    /// <param name="outcome">Its outcome.</param>
    /// <param name="steps">Its timeline.</param>
    /// <param name="now">The time (UTC).</param>
    public static ClusterState AfterClose(
        ClusterState closed,
        RecoveryRecord recovery,
        RecoveryOutcome outcome,
        IReadOnlyList<RecoveryStepRecord> steps,
        DateTimeOffset now
    )
    {
        if (!recovery.Kind.ChangesPrimary() || closed.HoldsElections())
        {
            return closed;
        }

        var stopped = FindOpen(steps, StopsReplica, StartsReplica).Where(key => key != outcome.Successor);
        if (outcome.IsSuccessful)
        {
            var leftBehind = outcome.Plan?.LostReplicas.Select(lost => lost.Instance) ?? [];
            return Interrupt(closed, stopped.Except(leftBehind)) with { Unsettled = null };
        }

        var state = Strand(Interrupt(closed, stopped), recovery, outcome.Stranded, now);

        // After a restart, the local copy of the store can lack the plan, and the demotion that the merge will bring.
        var plan = recovery.Plan
            ?? (state.FindUnsettled() is null && outcome.Plan is { IsExecutable: true } ? outcome.Plan : null);
        if (outcome.IsInDoubt && plan is not null)
        {
            return Unsettle(state, recovery with { Plan = plan });
        }

        if (state.Unsettled?.Recovery.Uid == recovery.Uid)
        {
            state = state with { Unsettled = null };
        }

        var isFenced = FindOpen(steps, StopsWrites, RestoresWrites).Contains(recovery.Failed);
        return isFenced ? Owe(state, recovery.Failed, now) : state;
    }

    /// <summary>The decisions after a recovery that another manager's has displaced, and that may have stopped replicas.</summary>
    public static ClusterState AfterDisplacement(ClusterState state, IReadOnlyList<RecoveryStepRecord> steps) =>
        Interrupt(state, FindOpen(steps, StopsReplica, StartsReplica));

    /// <summary>The decisions after a recovery whose manager is lost, and whose timeline may be incomplete.</summary>
    public static ClusterState AfterAbandon(ClusterState closed, RecoveryRecord recovery, DateTimeOffset now)
    {
        if (
            !recovery.Kind.ChangesPrimary()
            || closed.HoldsElections()
            || closed.Work is not { Request: { } request } work
            || work.Uid != recovery.Uid
        )
        {
            return closed;
        }

        if (recovery.Plan is not { } plan)
        {
            // The requests of earlier releases name only the witnesses.
            return recovery.Kind == RecoveryKind.DeadPrimary
                ? Owe(Interrupt(closed, request.Witnesses.Union(request.Receiving)), recovery.Failed, now)
                : closed;
        }

        var moved = plan.Steps.Where(step => step.Kind is PlanStepKind.Repoint or PlanStepKind.WaitForApply);
        return Unsettle(Interrupt(closed, moved.Select(step => step.Target)), recovery);
    }

    /// <summary>The decisions after an operation. A repair that was cut short may have left its replica stopped.</summary>
    public static ClusterState AfterOperation(ClusterState state, OperationRecord ended)
    {
        var closed = state with { ActiveOperation = null, LastOperation = ended };
        var mayHaveStopped =
            OperationGate.IsRepair(ended)
            && ended.Status is OperationStatus.Failed or OperationStatus.Superseded
            && state.Desired.Find(ended.Request.Instance) is { Source: not null, Seen.IsStarted: true };
        return mayHaveStopped ? Interrupt(closed, [ended.Request.Instance]) : closed;
    }

    /// <summary>Notes that the primary may be read-only by Ham4Db's doing, unless an operator wanted it so.</summary>
    public static ClusterState Owe(ClusterState state, InstanceKey primary, DateTimeOffset now) =>
        state.Term is { IsClosed: false } term
        && term.Key == primary
        && state.Demoted.All(demoted => demoted.Key != primary)
            ? state with
            {
                Term = term with { OwedSince = now },
            }
            : state;

    /// <summary>The servers whose latest step of either kind is not a successful one of the second.</summary>
    private static IEnumerable<InstanceKey> FindOpen(
        IReadOnlyList<RecoveryStepRecord> steps,
        HashSet<string> opening,
        HashSet<string> closing
    ) =>
        steps
            .Where(step => step.Target is not null && (opening.Contains(step.Step) || closing.Contains(step.Step)))
            .OrderBy(step => step.StartedAt)
            .GroupBy(step => step.Target!.Value)
            .Where(own => !own.Last().HasSucceeded() || !closing.Contains(own.Last().Step))
            .Select(own => own.Key);

    private static ClusterState Unsettle(ClusterState state, RecoveryRecord recovery) =>
        state.Work is { Request: { } request } work && work.Uid == recovery.Uid
            ? state with
            {
                Unsettled = new UnsettledRecovery(recovery, request),
            }
            : state;

    private static ClusterState Interrupt(ClusterState state, IEnumerable<InstanceKey> replicas)
    {
        var stopped = replicas.ToHashSet();
        if (stopped.Count == 0)
        {
            return state;
        }

        // A new store that takes the recovery from the agents knows no members yet.
        var unknown = stopped
            .Where(key => state.Desired.Find(key) is null)
            .Order()
            .Select(key => new DesiredMember { Key = key });
        var members = state
            .Desired.Members.Concat(unknown)
            .Select(entry => stopped.Contains(entry.Key) ? entry with { WasInterrupted = true } : entry);
        return state with
        {
            Desired = state.Desired with { Revision = state.Desired.Revision + 1, Members = [.. members] },
        };
    }

    // Only this shows a MariaDB candidate's own commits, because the primary's later GTIDs hide them.
    private static string FindCaughtUpSet(RecoveryPlan? plan, InstanceKey candidate) =>
        plan?.Candidate == candidate ? plan.FindPlannedSet() : "";

    private static ClusterState Strand(
        ClusterState state,
        RecoveryRecord recovery,
        IReadOnlyList<InstanceKey> candidates,
        DateTimeOffset now
    )
    {
        var stranded = candidates
            .Where(key => state.Demoted.All(demoted => demoted.Key != key))
            .Select(key => new DemotedInstance
            {
                Key = key,
                RecoveryUid = recovery.Uid,
                At = now,
                Successor = recovery.Failed,
                PromotedAt = FindCaughtUpSet(recovery.Plan, key),
                IsStranded = true,
            });
        return state with { Demoted = [.. state.Demoted, .. stranded] };
    }
}
