using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Agents beside instances.</summary>
public sealed class AgentRepository(ITableStore store)
{
    private readonly TypedTable<AgentRecord> _agents = new(store, FleetTables.Agents);
    private readonly TypedTable<AgentHold> _agentHolds = new(store, FleetTables.AgentHolds);

    /// <summary>All agents, those included that have not been heard for long.</summary>
    public Task<List<AgentRecord>> ListAsync(CancellationToken cancellationToken) =>
        _agents.ListAsync(cancellationToken);

    /// <summary>Writes an agent.</summary>
    public Task SaveAsync(AgentRecord agent, CancellationToken cancellationToken) =>
        _agents.UpsertAsync(agent.Report.Id, agent, cancellationToken);

    /// <summary>Forgets an agent.</summary>
    public Task RemoveAsync(string id, CancellationToken cancellationToken) =>
        _agents.RemoveAsync(id, cancellationToken);

    /// <summary>Forgets agents that were last heard before a time.</summary>
    /// <returns>How many.</returns>
    public async Task<int> PurgeAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken)
    {
        // What a process left behind that died while it waited.
        foreach (var hold in (await ListHoldsAsync(cancellationToken)).Where(hold => hold.Until < before))
        {
            await RemoveHoldAsync(hold.Key, cancellationToken);
        }
        return await _agents.PurgeAsync(agent => agent.SeenAt < before, limit, cancellationToken);
    }

    /// <summary>Instances whose agents' heartbeats are refused, those included whose time is over.</summary>
    public Task<List<AgentHold>> ListHoldsAsync(CancellationToken cancellationToken) =>
        _agentHolds.ListAsync(cancellationToken);

    /// <summary>Refuses heartbeats of the agent beside an instance.</summary>
    public Task SaveHoldAsync(AgentHold hold, CancellationToken cancellationToken) =>
        _agentHolds.UpsertAsync(FleetTables.RowKey(hold.Key), hold, cancellationToken);

    /// <summary>Accepts heartbeats of the agent beside an instance again.</summary>
    public Task RemoveHoldAsync(InstanceKey key, CancellationToken cancellationToken) =>
        _agentHolds.RemoveAsync(FleetTables.RowKey(key), cancellationToken);
}
