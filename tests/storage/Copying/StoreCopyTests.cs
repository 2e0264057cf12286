using Ham4Db.Storage.Tests.Sql;

namespace Ham4Db.Storage.Tests.Copying;

[Collection(MariaDbCollection.Name)]
public sealed class StoreCopyTests : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly SqliteTableStore _file;
    private readonly SqlTableStore _server;

    public StoreCopyTests(MariaDbStoreServer server) =>
        (_file, _server) = (
            new SqliteTableStore(_folder.File("fleet.db")),
            (SqlTableStore)TableStoreFactory.Open(server.NewAddress())
        );

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Everything_goes_there_and_back()
    {
        await FillAsync();
        var there = await new StoreCopy(_file, _server, "file", new Told()).RunAsync(Ct);
        Assert.Equal((CopyOutcome.Done, 2500L, 3L), (there.Outcome, there.Rows["many"], there.Rows["few"]));
        Assert.Equal(await ContentAsync(_file), await ContentAsync(_server));
        Assert.False(await StoreCopy.IsUnfinishedAsync(_server, Ct));

        await using var other = new SqliteTableStore(_folder.File("other.db"));
        Assert.Equal(
            CopyOutcome.Done,
            (await new StoreCopy(_server, other, "server", new Told()).RunAsync(Ct)).Outcome
        );
        Assert.Equal(await ContentAsync(_file), await ContentAsync(other));
    }

    [Fact]
    public async Task One_that_was_interrupted_goes_on_and_until_then_the_target_says_so()
    {
        await FillAsync();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new StoreCopy(_file, _server, "file", new Told(stop.Cancel)).RunAsync(stop.Token)
        );
        Assert.True(await StoreCopy.IsUnfinishedAsync(_server, Ct));
        Assert.NotEqual(await ContentAsync(_file), await ContentAsync(_server));
        // Meanwhile the source went on.
        await _file.WriteBatchAsync("few", [new(WriteKind.Delete, "p", "a"), new(WriteKind.Upsert, "p", "b", "9")], Ct);

        Assert.Equal(
            CopyOutcome.TargetIsNotEmpty,
            (await new StoreCopy(_file, _server, "another file", new Told()).RunAsync(Ct)).Outcome
        );
        Assert.Equal(CopyOutcome.Done, (await new StoreCopy(_file, _server, "file", new Told()).RunAsync(Ct)).Outcome);
        Assert.Equal(await ContentAsync(_file), await ContentAsync(_server));
        Assert.False(await StoreCopy.IsUnfinishedAsync(_server, Ct));
    }

    [Fact]
    public async Task Rows_of_somebody_else_are_left_alone()
    {
        await FillAsync();
        await _server.WriteAsync("few", new(WriteKind.Insert, "p", "x", "1"), Ct);
        Assert.Equal(
            CopyOutcome.TargetIsNotEmpty,
            (await new StoreCopy(_file, _server, "file", new Told()).RunAsync(Ct)).Outcome
        );
        Assert.Single(await ContentAsync(_server));
        Assert.False(await StoreCopy.IsUnfinishedAsync(_server, Ct));
    }

    [Fact]
    public async Task What_is_written_meanwhile_is_noticed()
    {
        await FillAsync();
        var writes = 0;
        var told = new Told(() =>
            _file.WriteAsync("few", new(WriteKind.Upsert, "p", "a", $"{++writes + 100}"), Ct).GetAwaiter().GetResult()
        );
        Assert.Equal(
            CopyOutcome.ChangedMeanwhile,
            (await new StoreCopy(_file, _server, "file", told).RunAsync(Ct)).Outcome
        );
        Assert.True(await StoreCopy.IsUnfinishedAsync(_server, Ct));
    }

    public async ValueTask DisposeAsync()
    {
        await _file.DisposeAsync();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    private async Task FillAsync()
    {
        await _file.WriteBatchAsync(
            "few",
            [.. "abc".Select(row => new RowWrite(WriteKind.Insert, "p", $"{row}", "\"é漢😀\""))],
            Ct
        );
        await _file.WriteBatchAsync(
            "Many",
            [
                .. Enumerable
                    .Range(0, 2500)
                    .Select(row => new RowWrite(WriteKind.Insert, $"p/{row % 7}", $"{row}", $"{row}")),
            ],
            Ct
        );
    }

    private static async Task<List<string>> ContentAsync(ITableStore store)
    {
        var rows = new List<string>();
        foreach (var table in (await ((ITableCatalogue)store).GetTablesAsync(Ct)).Where(table => table.Length < 10))
        {
            await foreach (var row in store.QueryAsync(table, new(), Ct))
            {
                rows.Add($"{table} {row.PartitionKey} {row.RowKey} {row.Json}");
            }
        }
        return rows;
    }

    private sealed class Told(Action? then = null) : IProgress<(string Table, long Rows)>
    {
        public void Report((string Table, long Rows) value) => then?.Invoke();
    }
}
