using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Changes of what the analysis says.</summary>
public sealed class AnalysisChangeRepository(ITableStore store)
{
    private readonly TypedTable<AnalysisChange> _analysisChanges = new(store, FleetTables.AnalysisChanges);

    /// <summary>Writes a change of what the analysis says.</summary>
    public Task SaveAsync(IEnumerable<AnalysisChange> changes, CancellationToken cancellationToken) =>
        _analysisChanges.WriteBatchAsync(
            [
                .. changes.Select(change => new RowWrite(
                    WriteKind.Upsert,
                    FleetTables.AnalysisChanges,
                    FleetTables.Falling(change.At, FleetTables.RowKey(change.Instance)),
                    FleetJson.Write(change)
                )),
            ],
            cancellationToken
        );

    /// <summary>Changes of what the analysis says, newest first.</summary>
    public IAsyncEnumerable<AnalysisChange> ListAsync(CancellationToken cancellationToken) =>
        _analysisChanges.StreamAsync(cancellationToken);

    /// <summary>Removes changes of what the analysis said that are older than a time.</summary>
    /// <returns>How many.</returns>
    public Task<int> PurgeAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken) =>
        _analysisChanges.PurgeAsync(
            FleetTables.OlderThan(FleetTables.AnalysisChanges, before, limit),
            cancellationToken
        );
}
