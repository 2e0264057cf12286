using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Clusters, with their heartbeats and Pseudo-GTID marks.</summary>
public sealed class ClusterRepository(ITableStore store)
{
    private readonly TypedTable<ClusterRecord> _clusters = new(store, FleetTables.Clusters);
    private readonly TypedTable<Heartbeat> _heartbeats = new(store, FleetTables.Heartbeats);
    private readonly TypedTable<PseudoGtidMark> _pseudoGtids = new(store, FleetTables.PseudoGtids);

    /// <summary>All clusters.</summary>
    public Task<List<ClusterRecord>> ListAsync(CancellationToken cancellationToken) =>
        _clusters.ListAsync(cancellationToken);

    /// <summary>A cluster; null when it is unknown.</summary>
    public Task<ClusterRecord?> FindAsync(string clusterId, CancellationToken cancellationToken) =>
        _clusters.FindAsync(clusterId, cancellationToken);

    /// <summary>Writes a cluster.</summary>
    public Task SaveAsync(ClusterRecord cluster, CancellationToken cancellationToken) =>
        _clusters.UpsertAsync(cluster.ClusterId, cluster, cancellationToken);

    /// <summary>Forgets a cluster that has no instance left.</summary>
    public async Task RemoveAsync(string clusterId, CancellationToken cancellationToken)
    {
        await _clusters.RemoveAsync(clusterId, cancellationToken);
        await _heartbeats.RemoveAsync(clusterId, cancellationToken);
        await _pseudoGtids.RemoveAsync(clusterId, cancellationToken);
    }

    /// <summary>The latest heartbeat of a cluster; null before the first.</summary>
    public Task<Heartbeat?> GetHeartbeatAsync(string clusterId, CancellationToken cancellationToken) =>
        _heartbeats.FindAsync(clusterId, cancellationToken);

    /// <summary>The latest heartbeats of all clusters, by id.</summary>
    public async Task<Dictionary<string, Heartbeat>> GetHeartbeatsAsync(CancellationToken cancellationToken) =>
        await _heartbeats
            .RowsAsync(cancellationToken)
            .ToDictionaryAsync(row => row.Key, row => row.Value, StringComparer.Ordinal, cancellationToken);

    /// <summary>Writes a heartbeat.</summary>
    public Task SaveHeartbeatAsync(string clusterId, Heartbeat heartbeat, CancellationToken cancellationToken) =>
        _heartbeats.UpsertAsync(clusterId, heartbeat, cancellationToken);

    /// <summary>What is remembered of the Pseudo-GTID entries that were written in a cluster; null when none was.</summary>
    public Task<PseudoGtidMark?> GetPseudoGtidAsync(string clusterId, CancellationToken cancellationToken) =>
        _pseudoGtids.FindAsync(clusterId, cancellationToken);

    /// <summary>Remembers that Pseudo-GTID entries are written in a cluster.</summary>
    public Task SavePseudoGtidAsync(string clusterId, PseudoGtidMark mark, CancellationToken cancellationToken) =>
        _pseudoGtids.UpsertAsync(clusterId, mark, cancellationToken);
}
