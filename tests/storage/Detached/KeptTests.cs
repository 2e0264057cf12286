using System.Text.Json.Nodes;

namespace Ham4Db.Storage.Tests.Detached;

/// <summary>What is in the shared store after a time in which an operator had its servers.</summary>
public sealed class KeptTests : IAsyncLifetime
{
    private const string Mark = "pause-1";

    private readonly TempFolder _folder = new();
    private string _shared = "present";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await using var present = OpenShared();
        await WriteAsync(present, "decisions", "password", "new");
        await WriteAsync(present, "history", "failover", "new");
        await using var backup = new SqliteTableStore(Path.Combine(_folder.Path, "backup.db"));
        await WriteAsync(backup, "decisions", "password", "old");
        await WriteAsync(backup, "decisions", "removed-host", "old");
    }

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_restored_store_gets_the_rows_from_before_the_pause_also_from_a_restarted_process()
    {
        await using (var first = Open())
        {
            await KeepAsync(first);
            await WriteAsync(first, "decisions", "during", "new");
        }

        _shared = "backup";
        await using var store = Open();
        Assert.True(store.IsKept);
        Assert.Equal("new", await ReadAsync(store, "decisions", "password"));
        await ReleaseAsync(store);

        await using var restored = OpenShared();
        Assert.Equal("new", await ReadAsync(restored, "decisions", "password"));
        Assert.Equal("new", await ReadAsync(restored, "decisions", "during"));
        Assert.Equal("new", await ReadAsync(restored, "history", "failover"));
        Assert.Null(await ReadAsync(restored, "decisions", "removed-host"));
    }

    [Fact]
    public async Task A_store_that_was_not_restored_keeps_what_others_have_written()
    {
        await using var store = Open();
        await KeepAsync(store);
        await using var shared = OpenShared();
        await WriteAsync(shared, "history", "later", "new");
        await WriteAsync(store, "decisions", "during", "new");
        Assert.Null(await ReadAsync(shared, "decisions", "during"));

        await ReleaseAsync(store);

        Assert.Equal("new", await ReadAsync(shared, "history", "later"));
        Assert.Equal("new", await ReadAsync(shared, "decisions", "during"));
    }

    private static async Task KeepAsync(DetachableTableStore store)
    {
        await store.MarkAsync(Mark);
        await store.KeepAsync(Mark);
    }

    private static async Task ReleaseAsync(DetachableTableStore store)
    {
        store.Release();
        var started = TimeProvider.System.GetTimestamp();
        while (store.Detached is not null)
        {
            Assert.True(
                TimeProvider.System.GetElapsedTime(started) < TimeSpan.FromSeconds(30),
                store.Detached?.Problem
            );
            await Task.Delay(50, Token);
        }
    }

    private static Task<string> WriteAsync(ITableStore store, string table, string row, string text) =>
        store.WriteAsync(table, new RowWrite(WriteKind.Upsert, "p", row, $$"""{"value":"{{text}}"}"""), Token);

    private static async Task<string?> ReadAsync(ITableStore store, string table, string row) =>
        await store.GetAsync(table, "p", row, Token) is { } found ? $"{JsonNode.Parse(found.Json)!["value"]}" : null;

    private SqliteTableStore OpenShared() => new(Path.Combine(_folder.Path, $"{_shared}.db"));

    private DetachableTableStore Open() =>
        new(
            OpenShared,
            new SqliteTableStore(Path.Combine(_folder.Path, "copy.db")),
            DetachedTests.Tables,
            _ => { },
            exception => throw exception,
            TimeProvider.System
        );
}
