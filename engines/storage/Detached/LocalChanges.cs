using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Ham4Db.Storage;

/// <summary>
/// What was changed in the copy while the shared store could not be reached, each row with what it held before. It lies in the copy itself, so that a process that dies loses
/// none of it.
/// </summary>
internal sealed class LocalChanges(ITableStore local, CopiedTables tables)
{
    public const string Table = "changedlocally";

    private const int MostAttempts = 20;
    private const int AtOnce = 16;

    private readonly HashSet<string> _kept = new(tables.All.Concat(tables.Own), StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _unmerged = new(tables.Unmerged, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether anything is to be merged.</summary>
    public async Task<bool> AnyAsync()
    {
        await foreach (var _ in local.QueryAsync(Table, new RowRange { Limit = 1 }, CancellationToken.None))
        {
            return true;
        }
        return false;
    }

    /// <summary>Remembers rows that are about to be changed.</summary>
    public async Task NoteAsync(string table, IReadOnlyList<RowWrite> writes, CancellationToken ct)
    {
        if (_unmerged.Contains(table))
        {
            return;
        }
        foreach (var write in writes)
        {
            var id = Convert.ToHexStringLower(
                SHA256.HashData(Encoding.UTF8.GetBytes($"{write.PartitionKey}\0{write.RowKey}"))
            );
            if (await local.GetAsync(Table, table, id, ct) is not null)
            {
                continue;
            }
            var before = (await local.GetAsync(table, write.PartitionKey, write.RowKey, ct))?.Json;
            await local.WriteAsync(
                Table,
                RowWrite.Of(WriteKind.Upsert, table, id, new Change(write.PartitionKey, write.RowKey, before)),
                ct
            );
        }
    }

    /// <summary>Merges all changes into the shared store while the copy is locked. An interrupted merge resumes at the next attempt.</summary>
    public async Task MergeAsync(ITableStore shared, CancellationToken ct)
    {
        var rows = await local.QueryAsync(Table, new RowRange(), ct).ToListAsync(ct);
        var changes = rows.Select(row =>
                (Table: row.PartitionKey, Change: JsonSerializer.Deserialize<Change>(row.Json, StoreJson.Options)!)
            )
            .ToList();
        await Parallel.ForEachAsync(
            changes,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = ct },
            async (row, stop) => await MergeAsync(shared, row.Table, row.Change, stop)
        );
        // What is not copied would be merged again after the next time, when it has long been dealt with.
        foreach (var table in changes.Where(row => !_kept.Contains(row.Table)).GroupBy(row => row.Table))
        {
            await local.WriteBatchAsync(
                table.Key,
                [.. table.Select(row => new RowWrite(WriteKind.Delete, row.Change.Partition, row.Change.Row))],
                ct
            );
        }
        await local.WriteBatchAsync(
            Table,
            [.. rows.Select(row => new RowWrite(WriteKind.Delete, row.PartitionKey, row.RowKey))],
            ct
        );
    }

    private async Task MergeAsync(ITableStore shared, string table, Change change, CancellationToken ct)
    {
        for (var attempt = 1; ; attempt++)
        {
            var ours = (await local.GetAsync(table, change.Partition, change.Row, ct))?.Json;
            var theirs = await shared.GetAsync(table, change.Partition, change.Row, ct);
            var merged = RowMerge.Merge(change.Before, ours, theirs?.Json, tables.Order);
            if (merged is not null && merged != theirs?.Json && merged != ours)
            {
                merged = tables.Settle(table, new MergedRow(change.Before, ours, theirs?.Json, merged));
            }
            if (merged == theirs?.Json)
            {
                return;
            }
            var kind =
                merged is null ? WriteKind.Delete
                : theirs is null ? WriteKind.Insert
                : WriteKind.Replace;
            try
            {
                await shared.WriteAsync(
                    table,
                    new RowWrite(kind, change.Partition, change.Row, merged, theirs?.ETag),
                    ct
                );
                return;
            }
            catch (RowConflictException) when (attempt < MostAttempts)
            {
                // Another one merges, or decides, at the same time.
            }
        }
    }

    /// <param name="Partition">Partition of the row.</param>
    /// <param name="Row">Its key.</param>
    /// <param name="Before">What it held when the shared store was left; null for nothing.</param>
    private sealed record Change(string Partition, string Row, string? Before);
}
