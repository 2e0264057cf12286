namespace Ham4Db.Functions.Decisions;

/// <summary>What replacing a cluster's entity and orchestrations changes in its state. Pure.</summary>
internal static class GenerationTransitions
{
    /// <summary>
    /// Begins the next generation. An open operation ends. An open recovery gets a new epoch, which stops its old
    /// orchestration before the next change.
    /// </summary>
    public static ClusterState Advance(ClusterState state, string manager, DateTimeOffset now)
    {
        state = OperationGate.Abandon(state, state.ActiveOperation?.Uid ?? "", now) with
        {
            Generation = state.Generation + 1,
        };
        if (state.ActiveRecovery is not { } active)
        {
            return state;
        }

        if (state.Work is not { Request: not null } work || work.Uid != active.Uid)
        {
            return RecoveryGate.EndLeft(state, active, now);
        }

        return state with
        {
            Epoch = state.Epoch + 1,
            ActiveRecovery = active with { Epoch = state.Epoch + 1 },
            Work = work with { Manager = manager, Handovers = Math.Max(work.Handovers, 1) },
        };
    }
}
