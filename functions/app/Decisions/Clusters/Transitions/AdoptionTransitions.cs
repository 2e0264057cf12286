using Ham4Db.Core.Planning;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>What the agents' copy of the term changes in a store that is new or was restored. Pure.</summary>
internal static class AdoptionTransitions
{
    private const string Presumed = "Presumed, because the store has lost the steps of this recovery.";

    /// <summary>Takes the copy under a new epoch. A recovery that was running counts as abandoned, and is resumed.</summary>
    public static ClusterState Adopt(ClusterState state, ClusterState copy, string clusterId, DateTimeOffset now)
    {
        // A member that this store has not discovered yet may hold the only copy of a commit.
        var undiscovered = copy.Desired.Members.Where(member => state.Desired.Find(member.Key) is null);
        var known = state.Desired.Members.Select(member =>
            copy.Desired.Find(member.Key) is { WasInterrupted: true } ? member with { WasInterrupted = true } : member
        );
        var adopted = OperationGate.Abandon(state, state.ActiveOperation?.Uid ?? "", now) with
        {
            Epoch = Math.Max(state.Epoch, TermCopy.VersionOf(copy).Epoch) + 1,
            Term = copy.Term,
            Desired = state.Desired.AfterPromotion() with
            {
                Durability = copy.Desired.Durability,
                Placement = copy.Desired.Placement,
                Members = [.. known, .. undiscovered],
            },
            TermRevision = copy.TermRevision,
            Demoted = copy.Demoted,
            Unsettled = copy.Unsettled is { } doubt
                ? new(Rename(doubt.Recovery), doubt.Request with { ClusterId = clusterId })
                : null,
            LastRecovery = copy.LastRecovery is { } last ? Rename(last) : null,
            ActiveRecovery = null,
            Work = copy.Work is { Request: { } request } work
                ? work with
                {
                    Request = request with { ClusterId = clusterId },
                }
                : null,
        };
        return copy.ActiveRecovery is { } active ? RecoveryGate.EndLeft(adopted, Rename(active), now) : adopted;

        // A new store may know the cluster by another ID.
        RecoveryRecord Rename(RecoveryRecord recovery) =>
            recovery with
            {
                ClusterId = clusterId,
                Plan = recovery.Plan is { } plan ? plan with { ClusterId = clusterId } : null,
            };
    }

    /// <summary>Whether a store has overtaken the agents' protected term without ever having learned it.</summary>
    public static bool LacksRules(ClusterState state, ClusterState copy) =>
        state.TermRevision == 0 && copy.Term is { IsProtected: true };

    /// <summary>Gives such a store the placement and the durability, unless an operator has set new ones.</summary>
    public static ClusterState KeepRules(ClusterState state, ClusterState copy)
    {
        if (!LacksRules(state, copy))
        {
            return state;
        }

        var (own, kept) = (state.Desired.Durability, copy.Desired.Durability);
        return state with
        {
            TermRevision = copy.TermRevision + 1,
            Desired = state.Desired with
            {
                Revision = state.Desired.Revision + 1,
                Placement = state.Desired.Placement ?? copy.Desired.Placement,
                Durability = own.IsChosen || own.Acknowledgers >= kept.Acknowledgers ? own : kept,
            },
        };
    }

    /// <summary>The changes that a recovery in doubt may have begun, each with an unknown outcome.</summary>
    public static IEnumerable<RecoveryStepRecord> PresumeSteps(ClusterState state, DateTimeOffset now) =>
        state.FindUnsettled()?.Recovery is { Plan: { } plan } recovery ? PresumeSteps(recovery.Uid, plan, now) : [];

    /// <summary>The changes of a plan, each with an unknown outcome.</summary>
    public static IEnumerable<RecoveryStepRecord> PresumeSteps(string uid, RecoveryPlan plan, DateTimeOffset now)
    {
        foreach (var step in plan.Steps)
        {
            if (NameOf(step.Kind) is { } name)
            {
                yield return new(uid, name, step.Target, Presumed, now, now, RecoveryStepRecord.Interrupted);
            }
        }
    }

    private static string? NameOf(PlanStepKind kind) =>
        kind switch
        {
            PlanStepKind.FenceOldPrimary => RecoveryTimeline.Fence,
            PlanStepKind.DemoteOldPrimary => RecoveryTimeline.Demote,
            PlanStepKind.Promote => RecoveryTimeline.Promote,
            PlanStepKind.Repoint => RecoveryTimeline.Repoint,
            _ => null,
        };
}
