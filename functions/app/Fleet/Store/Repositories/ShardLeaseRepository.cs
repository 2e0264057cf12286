using System.Globalization;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Which process probes which shard.</summary>
public sealed class ShardLeaseRepository(ITableStore store)
{
    private readonly TypedTable<ShardLease> _shards = new(store, FleetTables.Shards);

    /// <summary>The leases of all shards that somebody has had, with the versions that <see cref="TrySaveAsync"/> asks for.</summary>
    /// <param name="of">How many shards there are.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<IReadOnlyList<(ShardLease Lease, string? Version)>> ListAsync(
        int of,
        CancellationToken cancellationToken
    ) =>
        await _shards
            .RowsAsync(new RowRange(FleetTables.ShardsOf(of)), cancellationToken)
            .Select(row => (row.Value, (string?)row.Version))
            .ToListAsync(cancellationToken);

    /// <summary>The lease of a shard, with its version: null where nobody has had it.</summary>
    public async Task<(ShardLease Lease, string? Version)> GetAsync(
        int of,
        int shard,
        CancellationToken cancellationToken
    ) =>
        await _shards.FindRowAsync(FleetTables.ShardsOf(of), ShardRow(shard), cancellationToken) is { } row
            ? (row.Value, row.Version)
            : (ShardLease.Unowned(shard), null);

    /// <summary>Writes a lease unless somebody else did since it was read.</summary>
    /// <returns>Its new version; null where somebody did.</returns>
    public Task<string?> TrySaveAsync(int of, ShardLease lease, string? version, CancellationToken cancellationToken) =>
        _shards.TrySaveAsync(FleetTables.ShardsOf(of), ShardRow(lease.Shard), lease, version, cancellationToken);

    /// <summary>The same for a lease that differs only in its heartbeat, which the store's replicas need not get.</summary>
    public Task<string?> TryBeatAsync(int of, ShardLease lease, string version, CancellationToken cancellationToken) =>
        _shards.TryBeatAsync(FleetTables.ShardsOf(of), ShardRow(lease.Shard), lease, version, cancellationToken);

    private static string ShardRow(int shard) => shard.ToString("D4", CultureInfo.InvariantCulture);
}
