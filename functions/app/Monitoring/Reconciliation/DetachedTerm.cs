using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// While the shared store is down, every manager decides from a local copy, and only the agents know what the others
/// have done. A manager therefore compares its term with theirs before each decision.
/// </summary>
public sealed class DetachedTerm(
    MonitoredCluster cluster,
    AgentTerms terms,
    TermExchange exchange,
    AbandonedChange abandoned,
    ManagerHeartbeats managers,
    FleetStore store
)
{
    /// <summary>The latest comparison found another manager's work, so the next one is due at the next tick.</summary>
    public bool IsFollowing { get; private set; }

    private bool IsRecovering =>
        cluster.State is { ActiveRecovery: not null, Work: { } work } && work.Manager == managers.Name;

    /// <summary>Whether a server has a term that this manager has yet to adopt, from another manager or from before a restore.</summary>
    public async Task<bool> HasNewerTermAsync(InstanceKey key)
    {
        var state = cluster.State;
        if (state.Term is not { IsProtected: true } known)
        {
            return false;
        }

        var copy = await terms.ReadLatestAsync(
            cluster.Id,
            state,
            [.. cluster.Instances.Keys.Order()],
            AgentTerms.ReadTimeout
        );
        return copy?.Term is { } term
            && term.Key == key
            && term.Epoch > known.Epoch
            && copy.Demoted.All(demoted => demoted.Key != key);
    }

    /// <summary>Whether an operator has chosen the cluster's data since this manager last had the store.</summary>
    public async Task<bool> HasMissedRestoreAsync()
    {
        if (store.DetachedSince is null)
        {
            return false;
        }

        var state = cluster.State;
        List<InstanceKey> members = [.. cluster.Instances.Keys.Order()];
        var copy = await terms.ReadLatestAsync(cluster.Id, state, members, AgentTerms.ReadTimeout);
        return copy?.Term?.DataEpoch > state.Term?.DataEpoch;
    }

    /// <summary>Takes a newer term from the agents, or gives them the end of this manager's own change.</summary>
    /// <returns>Whether nothing may be decided on the present view.</returns>
    public async Task<bool> IsBehindAsync(
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        IsFollowing = false;
        var state = cluster.State;

        // A manager that is still cut off from the store may have settled a change that the store has in doubt.
        var isInDoubt = store.Shared is not null && state.ActiveRecovery is null && state.FindUnsettled() is not null;
        if (
            (store.DetachedSince is null && !isInDoubt)
            || state.Term is not { IsProtected: true, Election: null }
            || IsRecovering
        )
        {
            return false;
        }
        List<InstanceKey> members = [.. cluster.Instances.Keys.Order()];
        if (await terms.ReadLatestAsync(cluster.Id, state, members, AgentTerms.ReadTimeout) is not { } copy)
        {
            return false;
        }

        if (!TermCopy.Supersedes(copy, state))
        {
            await terms.CompleteAsync(cluster.Id, copy, state, members);
            return false;
        }

        IsFollowing = true;
        if (copy.ActiveRecovery is not { } running || await abandoned.IsLeftAsync(running, topology, cancellationToken))
        {
            await exchange.AdoptAsync(copy, client, cancellationToken);
        }
        return true;
    }
}
