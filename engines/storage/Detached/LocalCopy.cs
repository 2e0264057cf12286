using System.Collections.Concurrent;

namespace Ham4Db.Storage;

/// <summary>Keeps a copy of a shared store up to date: what this process writes at once, what others write a moment later.</summary>
internal sealed class LocalCopy(
    ITableStore local,
    CopiedTables tables,
    Func<string, IReadOnlyList<RowWrite>, Task> writeCopied
) : IDisposable
{
    private const int ChangesAtOnce = 5000;

    private readonly ConcurrentQueue<(string Table, RowWrite Write)> _noted = new();
    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly HashSet<string> _all = new(tables.All, StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _kept = new(tables.All.Concat(tables.Own), StringComparer.OrdinalIgnoreCase);
    private long? _position;
    private bool _isCleared;

    /// <summary>Whether everything has been copied once. It stays so while it is copied again: a store that has just come back may go again.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>Whether an earlier process has left a copy.</summary>
    public async Task<bool> HasRowsAsync()
    {
        foreach (var table in tables.All)
        {
            await foreach (var _ in local.QueryAsync(table, new RowRange { Limit = 1 }, CancellationToken.None))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Takes what this process has written to the shared store.</summary>
    public void Note(string table, IReadOnlyList<RowWrite> writes)
    {
        if (!_kept.Contains(table))
        {
            return;
        }
        foreach (var write in writes)
        {
            _noted.Enqueue((table, write));
        }
    }

    /// <summary>Writes what was taken.</summary>
    /// <returns>The rows, for a look at what others have made of them since.</returns>
    public async Task<IReadOnlyCollection<(string Table, string Partition, string Row)>> WriteNotedAsync()
    {
        await _writing.WaitAsync();
        try
        {
            var last = new Dictionary<(string Table, string Partition, string Row), RowWrite>();
            while (_noted.TryDequeue(out var noted))
            {
                last[(noted.Table, noted.Write.PartitionKey, noted.Write.RowKey)] = Plain(
                    noted.Write.PartitionKey,
                    noted.Write.RowKey,
                    noted.Write.Json
                );
            }
            foreach (var table in last.GroupBy(write => write.Key.Table))
            {
                await local.WriteBatchAsync(table.Key, [.. table.Select(write => write.Value)], CancellationToken.None);
            }
            return last.Keys;
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Brings the copy up to the shared store's state of now.</summary>
    public async Task FollowAsync(ITableStore shared, CancellationToken ct)
    {
        var feed = (IChangeFeed)shared;
        await ClearAsync(ct);
        var own = (await WriteNotedAsync()).Where(row => _all.Contains(row.Table)).ToHashSet();
        while (_position is { } position && await feed.ReadAsync(position, ChangesAtOnce, ct) is { } changes)
        {
            await CopyAsync(
                shared,
                own.Concat(
                        changes
                            .Where(change => _all.Contains(change.Table))
                            .Select(change => (Named(change.Table), change.PartitionKey, change.RowKey))
                    )
                    .ToHashSet(),
                ct
            );
            if (changes.Count > 0)
            {
                _position = changes[^1].Position;
            }
            if (changes.Count < ChangesAtOnce)
            {
                return;
            }
            own = [];
        }

        // Its position comes first: what is read after it is at least as new.
        var start = await feed.GetPositionAsync(ct);
        foreach (var table in tables.All)
        {
            await CopyAsync(shared, table, ct);
        }
        (_position, IsWhole) = (start, true);
    }

    // What an earlier process kept of its own is of no use any more.
    private async Task ClearAsync(CancellationToken ct)
    {
        if (_isCleared)
        {
            return;
        }
        foreach (var table in tables.Own)
        {
            List<RowWrite> writes = [];
            await foreach (var row in local.QueryAsync(table, new RowRange(), ct))
            {
                writes.Add(Plain(row.PartitionKey, row.RowKey, json: null));
            }
            await local.WriteBatchAsync(table, writes, ct);
        }

        _isCleared = true;
    }

    public void Dispose() => _writing.Dispose();

    /// <summary>Has everything copied again.</summary>
    public void BeginAnew() => _position = null;

    private async Task CopyAsync(
        ITableStore shared,
        IReadOnlyCollection<(string Table, string Partition, string Row)> rows,
        CancellationToken ct
    )
    {
        foreach (var table in rows.GroupBy(row => row.Table))
        {
            List<RowWrite> writes = [];
            foreach (var (_, partition, row) in table)
            {
                writes.Add(Plain(partition, row, (await shared.GetAsync(table.Key, partition, row, ct))?.Json));
            }
            await writeCopied(table.Key, writes);
        }
    }

    private async Task CopyAsync(ITableStore shared, string table, CancellationToken ct)
    {
        var old = new Dictionary<(string, string), string>();
        await foreach (var row in local.QueryAsync(table, new RowRange(), ct))
        {
            old[(row.PartitionKey, row.RowKey)] = row.Json;
        }
        List<RowWrite> writes = [];
        await foreach (var row in shared.QueryAsync(table, new RowRange(), ct))
        {
            if (!old.Remove((row.PartitionKey, row.RowKey), out var json) || json != row.Json)
            {
                writes.Add(Plain(row.PartitionKey, row.RowKey, row.Json));
            }
        }

        await writeCopied(table, [.. writes, .. old.Keys.Select(gone => Plain(gone.Item1, gone.Item2, json: null))]);
    }

    private static RowWrite Plain(string partition, string row, string? json) =>
        new(json is null ? WriteKind.Delete : WriteKind.Upsert, partition, row, json);

    private string Named(string table) =>
        tables.All.First(name => name.Equals(table, StringComparison.OrdinalIgnoreCase));
}
