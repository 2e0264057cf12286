using System.Runtime.CompilerServices;

namespace Ham4Db.Storage.Tests.Detached;

/// <summary>A store that can be made unreachable.</summary>
internal sealed class InterruptedStore(SqliteTableStore store) : ITableStore, IChangeFeed
{
    public bool IsDown { get; set; }

    /// <summary>It answers reads, but no write succeeds.</summary>
    public bool FailsWrites { get; set; }

    public int FailedWrites { get; private set; }

    /// <summary>How often it was asked for its changes: once for each round of a copy.</summary>
    public int Rounds { get; private set; }

    /// <summary>It tells its position once more, though it is down.</summary>
    public bool Flaps { get; set; }

    public bool IsImmediate => true;

    public Task<StoredRow?> GetAsync(string table, string partitionKey, string rowKey, CancellationToken ct) =>
        Reached().GetAsync(table, partitionKey, rowKey, ct);

    public async IAsyncEnumerable<StoredRow> QueryAsync(
        string table,
        RowRange range,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        await foreach (var row in Reached().QueryAsync(table, range, ct))
        {
            yield return row;
        }
    }

    public Task<string> WriteAsync(string table, RowWrite write, CancellationToken ct) =>
        Writable().WriteAsync(table, write, ct);

    // Like the SQL store, it sends nothing for an empty batch.
    public Task WriteBatchAsync(string table, IReadOnlyList<RowWrite> writes, CancellationToken ct) =>
        writes.Count == 0 ? Task.CompletedTask : Writable().WriteBatchAsync(table, writes, ct);

    public ValueTask<long> GetPositionAsync(CancellationToken ct)
    {
        if (!Flaps)
        {
            return Reached().GetPositionAsync(ct);
        }
        Flaps = false;
        return store.GetPositionAsync(ct);
    }

    public ValueTask<IReadOnlyList<RowChange>?> ReadAsync(long after, int limit, CancellationToken ct)
    {
        Rounds++;
        return Reached().ReadAsync(after, limit, ct);
    }

    private SqliteTableStore Reached() => IsDown ? throw new StoreUnavailableException("The store is down.") : store;

    private SqliteTableStore Writable()
    {
        FailedWrites += FailsWrites ? 1 : 0;
        return FailsWrites ? throw new StoreUnavailableException("The store did not acknowledge a write.") : Reached();
    }
}
