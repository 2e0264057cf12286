using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Requests for operations and recoveries that were accepted.</summary>
public sealed class AcceptedOperationRepository(ITableStore store)
{
    private readonly TypedTable<AcceptedOperation> _accepted = new(store, FleetTables.Accepted);

    /// <summary>Writes that an operation is accepted, unless it is already.</summary>
    /// <returns>The one that is written.</returns>
    public async Task<AcceptedOperation> AddAsync(AcceptedOperation accepted, CancellationToken cancellationToken) =>
        await _accepted.TrySaveAsync(accepted.Uid, accepted, version: null, cancellationToken) is not null
            ? accepted
            : await FindAsync(accepted.Uid, cancellationToken) ?? accepted;

    /// <summary>An operation that was accepted; null when there is none of this id.</summary>
    public Task<AcceptedOperation?> FindAsync(string uid, CancellationToken cancellationToken) =>
        _accepted.FindAsync(uid, cancellationToken);

    /// <summary>Writes what became of an operation that was accepted; of one that was not, nothing.</summary>
    public async Task ChangeAsync(
        string uid,
        Func<AcceptedOperation, AcceptedOperation> change,
        CancellationToken cancellationToken
    )
    {
        while (await _accepted.FindRowAsync(uid, cancellationToken) is { } row)
        {
            var changed = change(row.Value);
            if (
                FleetJson.Write(changed) == row.Stored.Json
                || await _accepted.TrySaveAsync(uid, changed, row.Version, cancellationToken) is not null
            )
            {
                return;
            }
        }
    }

    /// <summary>Removes operations that were accepted before a time.</summary>
    /// <returns>How many.</returns>
    public Task<int> PurgeAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken) =>
        _accepted.PurgeAsync(accepted => accepted.AcceptedAt < before, limit, cancellationToken);
}
