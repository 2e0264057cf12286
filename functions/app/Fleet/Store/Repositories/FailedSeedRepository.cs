using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The seeds that could not be discovered.</summary>
public sealed class FailedSeedRepository(ITableStore store)
{
    private readonly TypedTable<FailedSeed> _seeds = new(store, FleetTables.FailedSeeds);

    /// <summary>All of them, including seeds that the configuration no longer has.</summary>
    public Task<List<FailedSeed>> ListAsync(CancellationToken cancellationToken) => _seeds.ListAsync(cancellationToken);

    /// <summary>Records a failed attempt.</summary>
    public Task SaveAsync(FailedSeed seed, CancellationToken cancellationToken) =>
        _seeds.UpsertAsync(FleetTables.RowKey(seed.Key), seed, cancellationToken);

    /// <summary>Removes the record of a seed that was discovered.</summary>
    public Task RemoveAsync(InstanceKey key, CancellationToken cancellationToken) =>
        _seeds.RemoveAsync(FleetTables.RowKey(key), cancellationToken);
}
