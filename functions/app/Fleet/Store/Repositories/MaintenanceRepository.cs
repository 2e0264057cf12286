using System.Globalization;
using Ham4Db.Functions.Decisions;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Maintenance by its number. What is in force stands in the cluster's state; these rows say where.</summary>
public sealed class MaintenanceRepository(ITableStore store)
{
    private readonly TypedTable<MaintenanceRecord> _maintenance = new(store, FleetTables.Maintenance);

    /// <summary>All maintenance, in the order of its begin; some may have run out.</summary>
    public Task<List<MaintenanceRecord>> ListAsync(CancellationToken cancellationToken) =>
        _maintenance.ListAsync(cancellationToken);

    /// <summary>The maintenance of a number; null for none.</summary>
    public Task<MaintenanceRecord?> FindAsync(long id, CancellationToken cancellationToken) =>
        _maintenance.FindAsync(Row(id), cancellationToken);

    /// <summary>Writes a maintenance under its number, or the next that is free; for <see cref="ClusterEntity"/> alone.</summary>
    /// <returns>The maintenance with its number.</returns>
    public async Task<MaintenanceRecord> AddAsync(MaintenanceRecord maintenance, CancellationToken cancellationToken)
    {
        while (true)
        {
            var existing = await FindAsync(maintenance.Id, cancellationToken);
            if (existing == maintenance)
            {
                return maintenance;
            }
            if (
                existing is null
                && await _maintenance.TrySaveAsync(Row(maintenance.Id), maintenance, version: null, cancellationToken)
                    is not null
            )
            {
                return maintenance;
            }
            maintenance = maintenance with { Id = maintenance.Id + 1 };
        }
    }

    /// <summary>Removes a maintenance; for <see cref="ClusterEntity"/> alone.</summary>
    public Task RemoveAsync(long id, CancellationToken cancellationToken) =>
        _maintenance.RemoveAsync(Row(id), cancellationToken);

    private static string Row(long id) => id.ToString("D19", CultureInfo.InvariantCulture);
}
