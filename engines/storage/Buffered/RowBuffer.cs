namespace Ham4Db.Storage;

/// <summary>Changed rows in memory, which hide those of the store beneath. One writer at a time, and any readers.</summary>
internal sealed class RowBuffer(ITableStore beneath, long generation) : IChangeFeed
{
    // About 256 MB. A disk can stay full for weeks, and the process must not run out of memory.
    private const long MostCharacters = 128 << 20;
    private const int RowOverhead = 200;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Table, string Partition, string Row), Entry> _entries = [];
    private long _position;
    private long _savedPosition;
    private long _characters;

    public bool IsImmediate => true;

    public Task<StoredRow?> GetAsync(string table, string partitionKey, string rowKey, CancellationToken ct)
    {
        StoreRules.CheckTable(table);
        ct.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (_entries.TryGetValue((NameOf(table), partitionKey, rowKey), out var entry))
            {
                return Task.FromResult(entry.Row);
            }
        }
        return beneath.GetAsync(table, partitionKey, rowKey, ct);
    }

    public IAsyncEnumerable<StoredRow> QueryAsync(string table, RowRange range, CancellationToken ct)
    {
        StoreRules.CheckTable(table);
        StoreRules.Encode(range);
        var name = NameOf(table);
        var changed = Find(change => change.Table == name && IsIn(range, change));
        var hidden = changed.Select(entry => (entry.Change.PartitionKey, entry.Change.RowKey)).ToHashSet();
        var limit = range.Limit ?? int.MaxValue;
        return beneath
            .QueryAsync(table, range with { Limit = null }, ct)
            .Where(row => !hidden.Contains((row.PartitionKey, row.RowKey)))
            .Take(limit)
            .Concat(changed.Select(entry => entry.Row).OfType<StoredRow>().ToAsyncEnumerable())
            .OrderBy(row => row.PartitionKey, StringComparer.Ordinal)
            .ThenBy(row => row.RowKey, StringComparer.Ordinal)
            .Take(limit);
    }

    /// <returns>The ETag of the last write.</returns>
    public async Task<string> WriteAsync(string table, IReadOnlyList<RowWrite> writes, CancellationToken ct)
    {
        StoreRules.CheckTable(table);
        if (_characters > MostCharacters)
        {
            throw new StoreUnavailableException("The store cannot be written, and its buffer in memory is full.");
        }
        var etag = "";
        foreach (var group in StoreRules.Group(writes))
        {
            foreach (var write in group)
            {
                await CheckAsync(table, write.Source, ct);
            }
            lock (_lock)
            {
                group.ForEach(write => etag = Apply(NameOf(table), write.Source));
            }
        }
        return etag;
    }

    /// <summary>Writes the rows that have changed since the last call to the store beneath.</summary>
    public async Task SaveAsync(string lastTable)
    {
        var unsaved = Find(change => change.Position > _savedPosition);
        var tables = unsaved.GroupBy(entry => entry.Change.Table).OrderBy(table => table.Key == NameOf(lastTable));
        foreach (var table in tables)
        {
            await beneath.WriteBatchAsync(
                table.Key,
                [.. table.Select(entry => entry.ToWrite())],
                CancellationToken.None
            );
        }
        _savedPosition = unsaved.LastOrDefault()?.Change.Position ?? _savedPosition;
    }

    public ValueTask<long> GetPositionAsync(CancellationToken ct) => new(Interlocked.Read(ref _position));

    public ValueTask<IReadOnlyList<RowChange>?> ReadAsync(long after, int limit, CancellationToken ct) =>
        new(
            after > Interlocked.Read(ref _position)
                ? null
                : [.. Find(change => change.Position > after).Take(limit).Select(entry => entry.Change)]
        );

    private static string NameOf(string table) => SqliteRowWriter.TableName(table);

    private static bool IsIn(RowRange range, RowChange change) =>
        (range.PartitionKey is null || range.PartitionKey == change.PartitionKey)
        && IsWithin(change.PartitionKey, range.FromPartitionKey, range.ToPartitionKey)
        && IsWithin(change.RowKey, range.FromRowKey, range.ToRowKey);

    private static bool IsWithin(string key, string? from, string? to) =>
        string.CompareOrdinal(key, from) >= 0 && (to is null || string.CompareOrdinal(key, to) < 0);

    private List<Entry> Find(Func<RowChange, bool> matches)
    {
        lock (_lock)
        {
            return [.. _entries.Values.Where(entry => matches(entry.Change)).OrderBy(entry => entry.Change.Position)];
        }
    }

    private async Task CheckAsync(string table, RowWrite write, CancellationToken ct)
    {
        var existing = await GetAsync(table, write.PartitionKey, write.RowKey, ct);
        ConflictReason? conflict = write switch
        {
            { Kind: WriteKind.Insert } when existing is not null => ConflictReason.AlreadyExists,
            { Kind: WriteKind.Replace } or { IfMatch: not null } when existing is null => ConflictReason.Missing,
            { IfMatch: { } expected } when existing!.ETag != expected => ConflictReason.Changed,
            _ => null,
        };
        if (conflict is { } reason)
        {
            throw new RowConflictException(table, write.PartitionKey, write.RowKey, reason);
        }
    }

    private string Apply(string table, RowWrite write)
    {
        var key = (table, write.PartitionKey, write.RowKey);
        var position = Interlocked.Increment(ref _position);
        var row = write.Json is null
            ? null
            : new StoredRow(write.PartitionKey, write.RowKey, write.Json, $"m{generation}-{position}");
        var entry = new Entry(new RowChange(position, table, write.PartitionKey, write.RowKey), row);
        _characters += entry.Size - (_entries.GetValueOrDefault(key)?.Size ?? 0);
        _entries[key] = entry;
        return row?.ETag ?? "";
    }

    /// <summary>The latest change of a row, and the row unless it was deleted.</summary>
    private sealed record Entry(RowChange Change, StoredRow? Row)
    {
        public int Size => RowOverhead + (Row?.Json.Length ?? 0);

        public RowWrite ToWrite() =>
            new(Row is null ? WriteKind.Delete : WriteKind.Upsert, Change.PartitionKey, Change.RowKey, Row?.Json);
    }
}
