using System.Text.Json;

namespace Ham4Db.Storage;

/// <summary>
/// The local copy while the shared store's servers are in an operator's hands. A mark in the shared store shows
/// afterward whether it was restored or replaced. If so, one process overwrites it with its copy.
/// </summary>
internal sealed class KeptCopy(ITableStore local, CopiedTables tables, TimeProvider time)
{
    private const string Table = "keptstore";
    private const string Own = "own";
    private const string Marks = "mark";
    private const string Claims = "claim";

    private static readonly TimeSpan ClaimLifetime = TimeSpan.FromMinutes(1);

    // A process that has the whole store goes first.
    private static readonly TimeSpan Deference = TimeSpan.FromSeconds(3);

    private long? _missedAt;

    /// <summary>The mark that the copy is kept for; null if it is not kept.</summary>
    public async Task<string?> FindIdAsync() => (await ReadAsync())?.Id;

    public static Task MarkAsync(ITableStore shared, string id, CancellationToken ct) =>
        shared.WriteAsync(Table, RowWrite.Of(WriteKind.Upsert, Marks, id, id), ct);

    /// <summary>Adds the remaining tables to the copy, unless the shared store is out of reach or no longer has the mark.</summary>
    public async Task KeepAsync(ITableStore? shared, string id, CancellationToken ct)
    {
        var isWhole = (await ReadAsync())?.IsWhole == true;
        try
        {
            if (shared is ITableCatalogue catalogue && await shared.GetAsync(Table, Marks, id, ct) is not null)
            {
                var remaining = Carried(await catalogue.GetTablesAsync(ct)).Except(tables.All);
                await new TableMirror(shared, local).RunAsync(remaining, ct);
                isWhole = true;
            }
        }
        catch (StoreUnavailableException)
        {
            // The copy has everything but the history.
        }

        await local.WriteAsync(Table, RowWrite.Of(WriteKind.Upsert, Own, Own, new Kept(id, isWhole)), ct);
    }

    /// <summary>Overwrites the shared store if it has lost the mark.</summary>
    /// <exception cref="StoreUnavailableException">Another process does that, or the store cannot be written.</exception>
    public async Task RestoreAsync(ITableStore shared, CancellationToken ct)
    {
        if (await ReadAsync() is not { } kept || await shared.GetAsync(Table, Marks, kept.Id, ct) is not null)
        {
            return;
        }

        _missedAt ??= time.GetTimestamp();
        if (!kept.IsWhole && time.GetElapsedTime(_missedAt.Value) < Deference)
        {
            throw Busy();
        }

        var claim = await shared.GetAsync(Table, Claims, kept.Id, ct);
        if (
            claim is not null
            && time.GetUtcNow() - JsonSerializer.Deserialize<DateTimeOffset>(claim.Json) < ClaimLifetime
        )
        {
            throw Busy();
        }

        var version = claim?.ETag;
        foreach (var table in kept.IsWhole ? await ListAsync(shared, ct) : tables.All)
        {
            version = await ClaimAsync(shared, kept.Id, version, ct);
            await new TableMirror(local, shared).RunAsync([table], ct);
        }

        await MarkAsync(shared, kept.Id, ct);
    }

    /// <summary>Drops what only <see cref="KeepAsync"/> has copied, because nothing would keep it current.</summary>
    public async Task EndAsync(CancellationToken ct)
    {
        if (await ReadAsync() is null)
        {
            return;
        }

        var listed = local is ITableCatalogue catalogue ? await catalogue.GetTablesAsync(ct) : [];
        foreach (var table in Carried(listed).Except(tables.All).Except(tables.Own))
        {
            var rows = await local.QueryAsync(table, new(), ct).ToListAsync(ct);
            await local.WriteBatchAsync(
                table,
                rows.ConvertAll(row => new RowWrite(WriteKind.Delete, row.PartitionKey, row.RowKey)),
                ct
            );
        }

        _missedAt = null;
        await local.WriteAsync(Table, new(WriteKind.Delete, Own, Own), ct);
    }

    private static StoreUnavailableException Busy() => new("Another process is restoring the store from its copy.");

    private async Task<string> ClaimAsync(ITableStore shared, string id, string? version, CancellationToken ct)
    {
        try
        {
            var kind = version is null ? WriteKind.Insert : WriteKind.Replace;
            return await shared.WriteAsync(Table, RowWrite.Of(kind, Claims, id, time.GetUtcNow(), version), ct);
        }
        catch (RowConflictException)
        {
            throw Busy();
        }
    }

    private async Task<IReadOnlyList<string>> ListAsync(ITableStore shared, CancellationToken ct) =>
        [
            .. Carried(await ((ITableCatalogue)local).GetTablesAsync(ct))
                .Union(Carried(await ((ITableCatalogue)shared).GetTablesAsync(ct))),
        ];

    private IEnumerable<string> Carried(IEnumerable<string> listed) =>
        listed.Except([Table, LocalChanges.Table, .. tables.Unmerged]);

    private async Task<Kept?> ReadAsync() =>
        (await local.GetAsync<Kept>(Table, Own, Own, CancellationToken.None))?.Value;

    /// <param name="Id">The mark.</param>
    /// <param name="IsWhole">The copy has every table.</param>
    private sealed record Kept(string Id, bool IsWhole);
}
