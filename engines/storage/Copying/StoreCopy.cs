namespace Ham4Db.Storage;

/// <summary>
/// Copies all tables of a store into an empty one. Until the copy is whole the target has a mark, by which a copy that was interrupted is known and goes on; whoever wants to
/// use a store asks <see cref="IsUnfinishedAsync"/> first.
/// </summary>
/// <param name="source">What is copied.</param>
/// <param name="target">Where it goes.</param>
/// <param name="name">What the mark says of the source; a copy of another one is not gone on with.</param>
/// <param name="progress">Told the table and how many of its rows were looked at.</param>
public sealed class StoreCopy(
    ITableStore source,
    ITableStore target,
    string name,
    IProgress<(string Table, long Rows)> progress
)
{
    private const string Mark = "unfinishedcopy";
    private const int ReportedRows = 1000;

    private readonly Dictionary<string, long> rows = new(StringComparer.Ordinal);

    /// <summary>Whether a store holds a copy that is not whole.</summary>
    public static async Task<bool> IsUnfinishedAsync(ITableStore store, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(store);
        return await store.GetAsync(Mark, Mark, Mark, ct) is not null;
    }

    /// <summary>Copies, then compares.</summary>
    /// <exception cref="StoreUnavailableException">One of the stores cannot be read or written; run it again.</exception>
    public async Task<CopyResult> RunAsync(CancellationToken ct)
    {
        var begun = await target.GetAsync<string>(Mark, Mark, Mark, ct);
        if (begun?.Value != name)
        {
            if ((await TablesAsync(target, ct)).Count > 0)
            {
                return new(CopyOutcome.TargetIsNotEmpty, rows);
            }
            await target.WriteAsync(Mark, WriteKind.Upsert, Mark, Mark, name, null, ct);
        }

        await PassAsync(isCheck: false, ct);
        if (!await PassAsync(isCheck: true, ct))
        {
            return new(CopyOutcome.ChangedMeanwhile, rows);
        }
        await target.WriteAsync(Mark, new(WriteKind.Delete, Mark, Mark), ct);
        return new(CopyOutcome.Done, rows);
    }

    private static async Task<IReadOnlyList<string>> TablesAsync(ITableStore store, CancellationToken ct) =>
        store is ITableCatalogue catalogue
            ? [.. (await catalogue.GetTablesAsync(ct)).Where(table => table != Mark)]
            : throw new ArgumentException($"{store.GetType().Name} cannot list its tables.", nameof(store));

    /// <summary>Goes through all tables.</summary>
    /// <returns>False for a difference that was found by a check.</returns>
    private async Task<bool> PassAsync(bool isCheck, CancellationToken ct)
    {
        foreach (var table in (await TablesAsync(source, ct)).Union(await TablesAsync(target, ct)))
        {
            rows[table] = 0;
            var mirror = new TableMirror(source, target) { Seen = () => Count(table) };
            if (!isCheck)
            {
                await mirror.RunAsync([table], ct);
            }
            else if (await mirror.DifferencesAsync(table, ct).AnyAsync(ct))
            {
                return false;
            }

            progress.Report((table, rows[table]));
        }

        return true;
    }

    private void Count(string table)
    {
        if (++rows[table] % ReportedRows == 0)
        {
            progress.Report((table, rows[table]));
        }
    }
}
