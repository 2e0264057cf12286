using Ham4Db.Functions.Decisions;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Failures that were detected.</summary>
public sealed class DetectionRepository(ITableStore store)
{
    private readonly TypedTable<DetectionRecord> _detections = new(store, FleetTables.Detections);

    /// <summary>Writes a finding that was registered; for <see cref="ClusterEntity"/> alone.</summary>
    public Task SaveAsync(DetectionRecord detection, CancellationToken cancellationToken) =>
        _detections.UpsertAsync(
            FleetTables.Falling(
                detection.Detection.At,
                $"{FleetTables.RowKey(detection.Detection.Instance)}-{detection.Detection.Code}"
            ),
            detection,
            cancellationToken
        );

    /// <summary>Findings that were registered, newest first.</summary>
    public IAsyncEnumerable<DetectionRecord> ListAsync(CancellationToken cancellationToken) =>
        _detections.StreamAsync(cancellationToken);

    /// <summary>Findings that were registered within a time, both ends included, newest first.</summary>
    public IAsyncEnumerable<DetectionRecord> ListAsync(
        DateTimeOffset from,
        DateTimeOffset until,
        CancellationToken cancellationToken
    ) => _detections.StreamAsync(FleetTables.Between(FleetTables.Detections, from, until), cancellationToken);

    /// <summary>Removes findings that were registered before a time.</summary>
    /// <returns>How many.</returns>
    public Task<int> PurgeAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken) =>
        _detections.PurgeAsync(FleetTables.OlderThan(FleetTables.Detections, before, limit), cancellationToken);
}
