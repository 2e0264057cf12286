using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>A table whose rows hold one type as JSON. Where no partition is given, it is the one named like the table.</summary>
/// <typeparam name="T">The record.</typeparam>
public class TypedTable<T>(ITableStore store, string name)
    where T : class
{
    /// <summary>The name of the table.</summary>
    public string Name => name;

    /// <summary>One row; null if there is none.</summary>
    public Task<T?> FindAsync(string key, CancellationToken cancellationToken) =>
        FindAsync(name, key, cancellationToken);

    /// <summary>The row of a server; null if there is none.</summary>
    public Task<T?> FindAsync(InstanceKey key, CancellationToken cancellationToken) =>
        FindAsync(FleetTables.RowKey(key), cancellationToken);

    /// <summary>Null also for keys that no row can have: they may come from a request.</summary>
    public async Task<T?> FindAsync(string partition, string key, CancellationToken cancellationToken) =>
        StoreLimits.IsKey(partition) && StoreLimits.IsKey(key)
            ? (await FindRowAsync(partition, key, cancellationToken))?.Value
            : null;

    internal Task<Row?> FindRowAsync(string key, CancellationToken cancellationToken) =>
        FindRowAsync(name, key, cancellationToken);

    internal async Task<Row?> FindRowAsync(string partition, string key, CancellationToken cancellationToken) =>
        await store.GetAsync(name, partition, key, cancellationToken) is { } row ? new Row(row) : null;

    /// <summary>All rows, ordered by key.</summary>
    public Task<List<T>> ListAsync(CancellationToken cancellationToken) =>
        ListAsync(new RowRange(name), cancellationToken);

    /// <summary>The rows of a range, ordered by key.</summary>
    public async Task<List<T>> ListAsync(RowRange range, CancellationToken cancellationToken) =>
        await StreamAsync(range, cancellationToken).ToListAsync(cancellationToken);

    /// <summary>All rows by their keys.</summary>
    public async Task<Dictionary<string, T>> ListByKeyAsync(CancellationToken cancellationToken) =>
        await RowsAsync(cancellationToken)
            .ToDictionaryAsync(row => row.Key, row => row.Value, StringComparer.Ordinal, cancellationToken);

    internal IAsyncEnumerable<T> StreamAsync(CancellationToken cancellationToken) =>
        StreamAsync(new RowRange(name), cancellationToken);

    /// <summary>Empty for a partition that cannot exist: its name may come from a request.</summary>
    internal IAsyncEnumerable<T> StreamAsync(RowRange range, CancellationToken cancellationToken) =>
        range.PartitionKey is { } partition && !StoreLimits.IsKey(partition)
            ? AsyncEnumerable.Empty<T>()
            : RowsAsync(range, cancellationToken).Select(row => row.Value);

    internal IAsyncEnumerable<Row> RowsAsync(CancellationToken cancellationToken) =>
        RowsAsync(new RowRange(name), cancellationToken);

    internal IAsyncEnumerable<Row> RowsAsync(RowRange range, CancellationToken cancellationToken) =>
        store.QueryAsync(name, range, cancellationToken).Select(row => new Row(row));

    /// <summary>Creates or replaces a row.</summary>
    public Task UpsertAsync(string key, T value, CancellationToken cancellationToken) =>
        UpsertAsync(name, key, value, cancellationToken);

    /// <summary>Creates or replaces the row of a server.</summary>
    public Task UpsertAsync(InstanceKey key, T value, CancellationToken cancellationToken) =>
        UpsertAsync(FleetTables.RowKey(key), value, cancellationToken);

    /// <summary>Creates or replaces a row of a partition.</summary>
    public Task UpsertAsync(string partition, string key, T value, CancellationToken cancellationToken) =>
        store.WriteAsync(
            name,
            new RowWrite(WriteKind.Upsert, partition, key, FleetJson.Write(value)),
            cancellationToken
        );

    internal Task<string?> TrySaveAsync(string key, T value, string? version, CancellationToken cancellationToken) =>
        TrySaveAsync(name, key, value, version, cancellationToken);

    /// <summary>Writes a row that is still at a version, or still absent where that is null.</summary>
    /// <returns>Its new version; null if another writer came first.</returns>
    internal Task<string?> TrySaveAsync(
        string partition,
        string key,
        T value,
        string? version,
        CancellationToken cancellationToken
    ) =>
        TryWriteAsync(
            new RowWrite(
                version is null ? WriteKind.Insert : WriteKind.Replace,
                partition,
                key,
                FleetJson.Write(value),
                version
            ),
            cancellationToken
        );

    /// <summary>Creates or changes a row. The change is applied again if another writer was faster.</summary>
    /// <returns>The result of the change; null, which stores nothing, if it does not apply.</returns>
    public Task<T?> ChangeAsync(string key, Func<T?, T?> change, CancellationToken cancellationToken) =>
        ChangeAsync(name, key, change, cancellationToken);

    internal async Task<T?> ChangeAsync(
        string partition,
        string key,
        Func<T?, T?> change,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var row = await FindRowAsync(partition, key, cancellationToken);
            var before = row?.Value;
            var after = change(before);
            if (after is null || after.Equals(before))
            {
                return after;
            }

            var version = await TrySaveAsync(partition, key, after, row?.Version, cancellationToken);
            if (version is not null)
            {
                return after;
            }
        }
    }

    /// <summary>
    /// Writes a heartbeat to a row, unconditionally or at a version. The store's replicas need not get it, because readers
    /// only watch whether it changes.
    /// </summary>
    /// <returns>Its new version; null if another writer came first.</returns>
    internal Task<string?> TryBeatAsync(
        string partition,
        string key,
        T value,
        string? version,
        CancellationToken cancellationToken
    )
    {
        var kind = version is null ? WriteKind.Upsert : WriteKind.Replace;
        var write = new RowWrite(kind, partition, key, FleetJson.Write(value), version)
        {
            Replication = RowReplication.None,
        };
        return TryWriteAsync(write, cancellationToken);
    }

    internal Task WriteBatchAsync(IReadOnlyList<RowWrite> writes, CancellationToken cancellationToken) =>
        store.WriteBatchAsync(name, writes, cancellationToken);

    /// <summary>Removes a row, if it exists.</summary>
    public Task RemoveAsync(string key, CancellationToken cancellationToken) =>
        RemoveAsync(name, key, cancellationToken);

    /// <summary>Removes the row of a server, if it exists.</summary>
    public Task RemoveAsync(InstanceKey key, CancellationToken cancellationToken) =>
        RemoveAsync(FleetTables.RowKey(key), cancellationToken);

    /// <summary>Removes a row of a partition, if it exists.</summary>
    public async Task RemoveAsync(string partition, string key, CancellationToken cancellationToken)
    {
        if (
            StoreLimits.IsKey(partition)
            && StoreLimits.IsKey(key)
            && await FindRowAsync(partition, key, cancellationToken) is not null
        )
        {
            await store.WriteAsync(name, new RowWrite(WriteKind.Delete, partition, key), cancellationToken);
        }
    }

    /// <summary>Removes a row unless it was written since it was read.</summary>
    internal Task TryRemoveAsync(string key, string version, CancellationToken cancellationToken) =>
        TryWriteAsync(new RowWrite(WriteKind.Delete, name, key, IfMatch: version), cancellationToken);

    internal async Task<int> PurgeAsync(RowRange range, CancellationToken cancellationToken) =>
        await DeleteAsync(await RowsAsync(range, cancellationToken).ToListAsync(cancellationToken), cancellationToken);

    /// <summary>Removes a limited number of expired rows, and returns their count.</summary>
    public async Task<int> PurgeAsync(Func<T, bool> isExpired, int limit, CancellationToken cancellationToken) =>
        await DeleteAsync(
            await RowsAsync(cancellationToken)
                .Where(row => isExpired(row.Value))
                .Take(limit)
                .ToListAsync(cancellationToken),
            cancellationToken
        );

    internal async Task<int> DeleteAsync(List<Row> rows, CancellationToken cancellationToken)
    {
        await WriteBatchAsync(
            [.. rows.Select(row => new RowWrite(WriteKind.Delete, row.Stored.PartitionKey, row.Key))],
            cancellationToken
        );
        return rows.Count;
    }

    private async Task<string?> TryWriteAsync(RowWrite write, CancellationToken cancellationToken)
    {
        try
        {
            return await store.WriteAsync(name, write, cancellationToken);
        }
        catch (RowConflictException)
        {
            return null;
        }
    }

    /// <summary>A row that is parsed only when its value is asked for, so that a damaged one can still be purged.</summary>
    internal readonly record struct Row(StoredRow Stored)
    {
        public string Key => Stored.RowKey;

        public string Version => Stored.ETag;

        public T Value => FleetJson.Read<T>(Stored.Json);
    }
}
