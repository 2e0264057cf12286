using Ham4Db.Core;

namespace Ham4Db.Functions.Decisions;

/// <summary>What every decision about a cluster preserves.</summary>
internal static class DecisionInvariants
{
    /// <remarks>
    /// A merge of two stores can produce a state that breaks a rule. Only the decision that breaks it is refused,
    /// because otherwise no decision could repair such a state.
    /// </remarks>
    /// <exception cref="InvariantException">The decision must not be stored.</exception>
    public static void Assert(ClusterState before, ClusterState after)
    {
        Invariant.Assert(after.Epoch >= before.Epoch, "A cluster's epoch never decreases.");
        Invariant.Assert(after.Generation >= before.Generation, "A cluster's generation never decreases.");
        Preserve(RunsOneThing, "A recovery and an operation never run together.");
        Preserve(HoldsTheEpoch, "The running recovery has the cluster's epoch.");
        Preserve(DemotesEachOnce, "A server has at most one demotion.");

        void Preserve(Func<ClusterState, bool> holds, string rule) =>
            Invariant.Assert(holds(after) || !holds(before), rule);
    }

    private static bool RunsOneThing(ClusterState state) =>
        state.ActiveRecovery is null || state.ActiveOperation is null;

    private static bool HoldsTheEpoch(ClusterState state) =>
        (state.ActiveRecovery?.Epoch ?? state.Epoch) == state.Epoch;

    private static bool DemotesEachOnce(ClusterState state) =>
        state.Demoted.DistinctBy(demoted => demoted.Key).Count() == state.Demoted.Count;
}
