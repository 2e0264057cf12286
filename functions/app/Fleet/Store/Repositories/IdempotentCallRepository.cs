using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>API calls that carried an idempotency key.</summary>
public sealed class IdempotentCallRepository(ITableStore store)
{
    private readonly TypedTable<IdempotentCall> _calls = new(store, FleetTables.Calls);

    /// <summary>A call with the version that <see cref="TrySaveAsync"/> asks for; null when it is not known.</summary>
    public async Task<(IdempotentCall Call, string Version)?> FindAsync(
        string id,
        CancellationToken cancellationToken
    ) => await _calls.FindRowAsync(id, cancellationToken) is { } row ? (row.Value, row.Version) : null;

    /// <summary>Writes a call unless somebody else did.</summary>
    /// <param name="id">Its id.</param>
    /// <param name="call">The call.</param>
    /// <param name="version">What it was read as; null where there was none.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The version that it has then; null when it was not written.</returns>
    public Task<string?> TrySaveAsync(
        string id,
        IdempotentCall call,
        string? version,
        CancellationToken cancellationToken
    ) => _calls.TrySaveAsync(id, call, version, cancellationToken);

    /// <summary>Forgets a call that changed nothing, unless somebody else has begun it anew.</summary>
    public Task RemoveAsync(string id, string version, CancellationToken cancellationToken) =>
        _calls.TryRemoveAsync(id, version, cancellationToken);

    /// <summary>Forgets calls that are older than <see cref="IdempotentCall.Retention"/>.</summary>
    /// <returns>How many.</returns>
    public Task<int> PurgeAsync(DateTimeOffset now, int limit, CancellationToken cancellationToken) =>
        _calls.PurgeAsync(call => call.At + IdempotentCall.Retention < now, limit, cancellationToken);
}
