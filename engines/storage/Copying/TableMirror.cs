using System.Runtime.CompilerServices;

namespace Ham4Db.Storage;

/// <summary>Makes tables of one store equal to those of another.</summary>
internal sealed class TableMirror(ITableStore source, ITableStore target)
{
    private const int BatchRows = 1000;
    private const int BatchLength = 2_000_000;

    /// <summary>Is called for every row of the source.</summary>
    public Action Seen { get; init; } = () => { };

    public async Task RunAsync(IEnumerable<string> tables, CancellationToken ct)
    {
        foreach (var table in tables)
        {
            var changes = new List<RowWrite>();
            var length = 0;
            await foreach (var change in DifferencesAsync(table, ct))
            {
                changes.Add(change);
                length += change.Json?.Length ?? 0;
                if (changes.Count >= BatchRows || length >= BatchLength)
                {
                    await target.WriteBatchAsync(table, changes, ct);
                    (changes, length) = ([], 0);
                }
            }

            await target.WriteBatchAsync(table, changes, ct);
        }
    }

    /// <summary>What has to be written so that a table of the target is that of the source. Both come in the same order.</summary>
    public async IAsyncEnumerable<RowWrite> DifferencesAsync(
        string table,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        await using var ours = source.QueryAsync(table, new(), ct).GetAsyncEnumerator(ct);
        await using var theirs = target.QueryAsync(table, new(), ct).GetAsyncEnumerator(ct);
        var (hasOurs, hasTheirs) = (await ours.MoveNextAsync(), await theirs.MoveNextAsync());
        while (hasOurs || hasTheirs)
        {
            var order =
                !hasTheirs ? -1
                : !hasOurs ? 1
                : Compare(ours.Current, theirs.Current);
            if (order > 0)
            {
                yield return new(WriteKind.Delete, theirs.Current.PartitionKey, theirs.Current.RowKey);
            }
            else if (order < 0 || ours.Current.Json != theirs.Current.Json)
            {
                yield return new(WriteKind.Upsert, ours.Current.PartitionKey, ours.Current.RowKey, ours.Current.Json);
            }

            if (order <= 0)
            {
                Seen();
                hasOurs = await ours.MoveNextAsync();
            }

            if (order >= 0)
            {
                hasTheirs = await theirs.MoveNextAsync();
            }
        }
    }

    private static int Compare(StoredRow one, StoredRow other) =>
        string.CompareOrdinal(one.PartitionKey, other.PartitionKey) is not 0 and var order
            ? order
            : string.CompareOrdinal(one.RowKey, other.RowKey);
}
