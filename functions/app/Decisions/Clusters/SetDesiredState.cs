namespace Ham4Db.Functions.Decisions;

/// <summary>Replaces the desired state of a cluster.</summary>
/// <param name="Desired">The new state, with the revision of the state that it was made from.</param>
/// <param name="Epoch">The epoch under which the cluster was observed.</param>
public sealed record SetDesiredState(DesiredState Desired, long Epoch)
{
    /// <summary>The term as it was observed; null leaves it as it is.</summary>
    public Term? Term { get; init; }

    /// <summary>The newest epoch of the cluster's agents. A new or restored store is behind it, and catches up.</summary>
    public long AgentEpoch { get; init; }

    /// <summary>The decisions after the change. Another server that was seen as the primary ends any doubt about the role.</summary>
    public ClusterState ApplyTo(ClusterState state) =>
        state with
        {
            Desired = Desired with { Revision = Desired.Revision + 1 },
            Epoch = Math.Max(state.Epoch, AgentEpoch),
            Term = FindTerm(state),
            Unsettled = Term is null || Term.Key == state.Term?.Key ? state.Unsettled : null,
        };

    /// <summary>Whether nothing has changed since the cluster was observed, and nothing is changing it now.</summary>
    public bool AppliesTo(ClusterState state) =>
        state is { ActiveRecovery: null, ActiveOperation: null }
        && state.Epoch == Epoch
        && state.Desired.Revision == Desired.Revision;

    // Agents rank terms by their promotion. Without its epoch, the manager that finished it would ignore later changes.
    private Term? FindTerm(ClusterState state) =>
        Term is { Epoch: 0 }
        && state.FindUnsettled()?.Recovery is { } promotion
        && promotion.Plan?.Candidate == Term.Key
            ? Term with
            {
                Epoch = promotion.Epoch,
            }
            : Term ?? state.Term;
}
