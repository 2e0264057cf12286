using Ham4Db.Functions.State.Clusters;

namespace Ham4Db.Functions.Clusters;

/// <summary>Replaces the desired state of a cluster.</summary>
/// <param name="Desired">The new state, with the revision of the state that it was made from.</param>
/// <param name="Epoch">The epoch under which the cluster was observed.</param>
public sealed record SetDesiredState(DesiredState Desired, long Epoch)
{
    /// <summary>Whether nothing has changed since the cluster was observed, and nothing is changing it now.</summary>
    public bool AppliesTo(ClusterState state) =>
        state is { ActiveRecovery: null, ActiveOperation: null }
        && state.Epoch == Epoch
        && state.Desired.Revision == Desired.Revision;
}
