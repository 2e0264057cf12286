using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Pools of instances.</summary>
public sealed class PoolRepository(ITableStore store)
{
    private readonly TypedTable<InstancePool> _pools = new(store, FleetTables.Pools);

    /// <summary>All pools, by name; some may have run out.</summary>
    public Task<List<InstancePool>> ListAsync(CancellationToken cancellationToken) =>
        _pools.ListAsync(cancellationToken);

    /// <summary>A pool; null when there is none of that name.</summary>
    public Task<InstancePool?> FindAsync(string name, CancellationToken cancellationToken) =>
        _pools.FindAsync(name, cancellationToken);

    /// <summary>Writes a pool.</summary>
    public Task SaveAsync(InstancePool pool, CancellationToken cancellationToken) =>
        _pools.UpsertAsync(pool.Name, pool, cancellationToken);

    /// <summary>Removes a pool.</summary>
    public Task RemoveAsync(string name, CancellationToken cancellationToken) =>
        _pools.RemoveAsync(name, cancellationToken);
}
