using Ham4Db.Storage;

namespace Ham4Db.Simulator.Managers;

/// <summary>The rows of a store and its log of changes. They survive every process.</summary>
internal sealed class Tables
{
    private static readonly Comparer<(string Partition, string Row)> Order = Comparer<(string, string)>.Create(Compare);

    private Dictionary<string, SortedList<(string Partition, string Row), StoredRow>> _tables = [];
    private List<RowChange> _changes = [];
    private readonly List<(string Table, StoredRow Row)> _hidden = [];
    private long _versions;

    public long Position => _changes.Count;

    /// <summary>Requests are accepted, and wait until this time.</summary>
    public TimeSpan StalledUntil { get; set; }

    /// <summary>The server of the cluster that the store was last found on.</summary>
    public string? Server { get; private set; }

    /// <summary>The commits on that server that hold the store's lock while they wait for a replica.</summary>
    public HashSet<object> WaitingCommits { get; } = [];

    /// <summary>Another server has none of the unlogged versions.</summary>
    public void MoveTo(string server)
    {
        if (Server is not null && Server != server)
        {
            foreach (var (table, row) in _hidden)
            {
                RowsOf(table)[(row.PartitionKey, row.RowKey)] = row;
                _changes.Add(new RowChange(_changes.Count + 1, table.ToLowerInvariant(), row.PartitionKey, row.RowKey));
            }

            _hidden.Clear();
            WaitingCommits.Clear();
        }

        Server = server;
    }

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

    public void Clear() => Replace([], []);

    /// <returns>An action that puts the present content back.</returns>
    public Action TakeBackup()
    {
        var tables = _tables.ToDictionary(
            table => table.Key,
            table => new SortedList<(string, string), StoredRow>(table.Value, Order)
        );
        var changes = _changes.ToList();
        return () => Replace(tables, changes);
    }

    private void Replace(Dictionary<string, SortedList<(string, string), StoredRow>> tables, List<RowChange> changes)
    {
        (_tables, _changes) = (tables, changes);
        _hidden.Clear();
    }

    private void KeepLoggedVersion(string table, RowWrite write)
    {
        var index = _hidden.FindIndex(hidden =>
            (hidden.Table, hidden.Row.PartitionKey, hidden.Row.RowKey) == (table, write.PartitionKey, write.RowKey)
        );
        if (write.Replication == RowReplication.Full && index >= 0)
        {
            _hidden.RemoveAt(index);
        }
        else if (
            write.Replication != RowReplication.Full
            && index < 0
            && Get(table, write.PartitionKey, write.RowKey) is { } row
        )
        {
            _hidden.Add((table, row));
        }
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
        KeepLoggedVersion(table, write);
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
