using Ham4Db.Functions.Decisions;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Operations on topologies, running and ended.</summary>
public sealed class OperationRepository(ITableStore store, StepRepository steps)
{
    private readonly TypedTable<OperationRecord> _operations = new(store, FleetTables.Operations);

    /// <summary>Writes an operation; for <see cref="ClusterEntity"/> alone.</summary>
    public Task SaveAsync(OperationRecord operation, CancellationToken cancellationToken) =>
        _operations.UpsertAsync(FleetTables.Falling(operation.StartedAt, operation.Uid), operation, cancellationToken);

    /// <summary>Operations, newest first.</summary>
    public IAsyncEnumerable<OperationRecord> ListAsync(CancellationToken cancellationToken) =>
        _operations.StreamAsync(cancellationToken);

    /// <summary>The record of an operation by the time of its start; null when there is none.</summary>
    public Task<OperationRecord?> FindAsync(
        string uid,
        DateTimeOffset startedAt,
        CancellationToken cancellationToken
    ) => _operations.FindAsync(FleetTables.Falling(startedAt, uid), cancellationToken);

    /// <summary>Removes operations that were opened before a time and have ended, with their steps.</summary>
    /// <returns>How many operations.</returns>
    public Task<int> PurgeAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken) =>
        steps.PurgeEndedAsync(
            _operations,
            operation => operation.EndedAt is null ? null : operation.Uid,
            before,
            limit,
            cancellationToken
        );
}
