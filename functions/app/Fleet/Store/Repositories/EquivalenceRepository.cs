using Ham4Db.Core.Operations;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Binary log positions that are known to be equivalent.</summary>
public sealed class EquivalenceRepository(ITableStore store)
{
    private const int MaxEquivalences = 1000;

    private readonly TypedTable<PositionEquivalence> _equivalences = new(store, FleetTables.Equivalences);

    /// <summary>Positions of a cluster's instances that are known to be the same place, newest first.</summary>
    public async Task<List<PositionEquivalence>> ListAsync(string clusterId, CancellationToken cancellationToken) =>
        await _equivalences
            .StreamAsync(new RowRange(clusterId), cancellationToken)
            .Take(MaxEquivalences)
            .ToListAsync(cancellationToken);

    /// <summary>Writes two positions that are the same place. Of a cluster's, only the newest are kept: old binary logs go.</summary>
    public async Task SaveAsync(
        string clusterId,
        PositionEquivalence equivalence,
        DateTimeOffset at,
        CancellationToken cancellationToken
    )
    {
        var row = FleetTables.Falling(at, $"{FleetTables.RowKey(equivalence.Second)}-{equivalence.SecondPosition}");
        await _equivalences.UpsertAsync(clusterId, row, equivalence, cancellationToken);
        await foreach (
            var old in _equivalences.RowsAsync(new RowRange(clusterId), cancellationToken).Skip(MaxEquivalences)
        )
        {
            await _equivalences.RemoveAsync(clusterId, old.Key, cancellationToken);
        }
    }
}
