using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The joined hosts, and the clusters that were set up on them.</summary>
public sealed class SetupRepository(ITableStore store)
{
    private readonly TypedTable<JoinedHost> _hosts = new(store, FleetTables.Hosts);
    private readonly TypedTable<ManagedCluster> _clusters = new(store, FleetTables.Setups);

    /// <summary>All hosts, including removed ones.</summary>
    public Task<List<JoinedHost>> ListHostsAsync(CancellationToken cancellationToken) =>
        _hosts.ListAsync(cancellationToken);

    /// <summary>All clusters.</summary>
    public Task<List<ManagedCluster>> ListClustersAsync(CancellationToken cancellationToken) =>
        _clusters.ListAsync(cancellationToken);

    /// <summary>Creates or changes a host. A change that returns null stores nothing.</summary>
    public Task<JoinedHost?> ChangeHostAsync(
        string name,
        Func<JoinedHost?, JoinedHost?> change,
        CancellationToken cancellationToken
    ) => _hosts.ChangeAsync(name, change, cancellationToken);

    /// <summary>Creates or changes a cluster. A change that returns null stores nothing.</summary>
    public Task<ManagedCluster?> ChangeClusterAsync(
        string name,
        Func<ManagedCluster?, ManagedCluster?> change,
        CancellationToken cancellationToken
    ) => _clusters.ChangeAsync(name, change, cancellationToken);
}
