using Ham4Db.Storage;

namespace Ham4Db.Simulator.Managers;

/// <summary>The rows of a store and its log of changes. They survive every process.</summary>
internal sealed class Tables
{
    private static readonly Comparer<(string Partition, string Row)> Order = Comparer<(string, string)>.Create(Compare);

    private Dictionary<string, SortedList<(string Partition, string Row), StoredRow>> _tables = [];
    private List<RowChange> _changes = [];
    private long _versions;

    public long Position => _changes.Count;

    /// <summary>Requests are accepted, and wait until this time.</summary>
    public TimeSpan StalledUntil { get; set; }

    public StoredRow? Get(string table, string partitionKey, string rowKey) =>
        RowsOf(table).GetValueOrDefault((partitionKey, rowKey));

    public List<StoredRow> Query(string table, RowRange range) =>
        [.. RowsOf(table).Values.Where(row => IsIn(row, range)).Take(range.Limit ?? int.MaxValue)];

    public IReadOnlyList<RowChange>? ChangesAfter(long position, int limit) =>
        position > _changes.Count
            ? null
            : _changes.GetRange((int)position, Math.Min(limit, _changes.Count - (int)position));

    /// <summary>Applies all writes or none.</summary>
    /// <returns>The last write's ETag, or the conflict.</returns>
    public (string ETag, RowConflictException? Conflict) Write(string table, IReadOnlyList<RowWrite> writes)
    {
        foreach (var write in writes)
        {
            if (FindConflict(table, write) is { } reason)
            {
                return ("", new RowConflictException(table, write.PartitionKey, write.RowKey, reason));
            }
        }

        var etag = "";
        foreach (var write in writes)
        {
            etag = Apply(table, write);
        }

        return (etag, null);
    }

    public void Clear() => (_tables, _changes) = ([], []);

    /// <returns>An action that puts the present content back.</returns>
    public Action TakeBackup()
    {
        var tables = _tables.ToDictionary(
            table => table.Key,
            table => new SortedList<(string, string), StoredRow>(table.Value, Order)
        );
        var changes = _changes.ToList();
        return () => (_tables, _changes) = (tables, changes);
    }

    private static int Compare((string Partition, string Row) one, (string Partition, string Row) other)
    {
        var byPartition = string.CompareOrdinal(one.Partition, other.Partition);
        return byPartition != 0 ? byPartition : string.CompareOrdinal(one.Row, other.Row);
    }

    private static bool IsIn(StoredRow row, RowRange range) =>
        (range.PartitionKey is null || row.PartitionKey == range.PartitionKey)
        && IsWithin(row.PartitionKey, range.FromPartitionKey, range.ToPartitionKey)
        && IsWithin(row.RowKey, range.FromRowKey, range.ToRowKey);

    private static bool IsWithin(string key, string? from, string? to) =>
        (from is null || string.CompareOrdinal(key, from) >= 0) && (to is null || string.CompareOrdinal(key, to) < 0);

    private SortedList<(string Partition, string Row), StoredRow> RowsOf(string table) =>
        _tables.TryGetValue(table, out var rows) ? rows : _tables[table] = new(Order);

    private ConflictReason? FindConflict(string table, RowWrite write)
    {
        var existing = Get(table, write.PartitionKey, write.RowKey);
        return write switch
        {
            { Kind: WriteKind.Insert } when existing is not null => ConflictReason.AlreadyExists,
            { Kind: WriteKind.Replace } or { IfMatch: not null } when existing is null => ConflictReason.Missing,
            { IfMatch: { } expected } when existing!.ETag != expected => ConflictReason.Changed,
            _ => null,
        };
    }

    private string Apply(string table, RowWrite write)
    {
        _changes.Add(new RowChange(_changes.Count + 1, table.ToLowerInvariant(), write.PartitionKey, write.RowKey));
        if (write.Kind == WriteKind.Delete)
        {
            RowsOf(table).Remove((write.PartitionKey, write.RowKey));
            return "";
        }

        var etag = $"{++_versions}";
        RowsOf(table)[(write.PartitionKey, write.RowKey)] = new(write.PartitionKey, write.RowKey, write.Json!, etag);
        return etag;
    }
}
