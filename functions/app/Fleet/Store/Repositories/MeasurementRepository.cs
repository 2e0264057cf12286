using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The measurements that monitors have stored for other processes.</summary>
public sealed class MeasurementRepository(ITableStore store)
{
    private readonly TypedTable<PublishedMeasurements> _rows = new(store, FleetTables.Measurements);

    /// <summary>Those of an instance; null if nobody has asked for them.</summary>
    public Task<PublishedMeasurements?> FindAsync(InstanceKey key, CancellationToken cancellationToken) =>
        _rows.FindAsync(FleetTables.RowKey(key), cancellationToken);

    /// <summary>Replaces those of an instance.</summary>
    public Task SaveAsync(InstanceKey key, PublishedMeasurements measurements, CancellationToken cancellationToken) =>
        _rows.UpsertAsync(FleetTables.RowKey(key), measurements, cancellationToken);

    /// <summary>Removes those of an instance that is forgotten.</summary>
    public Task RemoveAsync(InstanceKey key, CancellationToken cancellationToken) =>
        _rows.RemoveAsync(FleetTables.RowKey(key), cancellationToken);
}
