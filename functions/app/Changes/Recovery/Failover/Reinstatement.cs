using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Begins a new term for the old primary of a protected cluster before an undo reopens it. A candidate that has lost
/// its source looks promoted, so any manager would otherwise complete that promotion, and lose the later commits.
/// </summary>
public sealed class Reinstatement(FleetStore store, AgentTerms terms, TimeProvider time)
{
    /// <summary>Stores the term on the agents, and then in the store. The caller holds the primary lock.</summary>
    /// <returns>Whether the undo may continue.</returns>
    public async Task<bool> TryAsync(
        EpochTicket ticket,
        IReadOnlyList<InstanceKey> stranded,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (stranded.Count == 0)
        {
            return true;
        }

        var state = await EpochSession.EnsureInChargeAsync(store, ticket, cancellationToken);
        if (state.Term is not { IsProtected: true })
        {
            return true;
        }

        var reinstated = TermCopy.Revise(state, UnfinishedTransitions.Reinstate(state, stranded, time.GetUtcNow()));
        var isKept = await TrySaveAsync(ticket.ClusterId, reinstated);

        // Without the store, only the agents can tell the other managers.
        return (isKept || store.DetachedSince is null)
            && await CallClusterEntity.CallAsync<bool>(
                store,
                client,
                ticket.ClusterId,
                ClusterOperations.Reinstate,
                new Reinstate(ticket.Uid, stranded),
                cancellationToken
            );
    }

    private async Task<bool> TrySaveAsync(string clusterId, ClusterState state)
    {
        var members = TermCopy.MembersOf(state);
        var copy = await terms.ReadLatestAsync(clusterId, state, members, AgentTerms.ReadTimeout);
        var isKept = await terms.TrySaveOnMajorityAsync(
            clusterId,
            TermCopy.Succeeding(copy, state),
            members,
            AgentTerms.ReadTimeout
        );
        return isKept && terms.EpochOf(clusterId) <= state.Epoch;
    }
}
