using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Storage.Tests.Changes;

public sealed class PolledChangeFeedTests : IAsyncDisposable
{
    private readonly TempFolder folder = new();
    private readonly SqliteTableStore store;

    public PolledChangeFeedTests() => store = new(folder.File("store.db"));

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_store_that_tells_no_changes_is_looked_at_again()
    {
        var time = new FakeTimeProvider();
        using var feed = new PolledChangeFeed(store, ["Things"], time);
        await WriteAsync(WriteKind.Upsert, "before");
        var start = await feed.GetPositionAsync(Cancelled);
        await WriteAsync(WriteKind.Upsert, "a");
        await WriteAsync(WriteKind.Delete, "before");
        Assert.Empty((await feed.ReadAsync(start, 100, Cancelled))!);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(
            ["a", "before"],
            (await feed.ReadAsync(start, 100, Cancelled))!.Select(change => change.RowKey).Order()
        );
        Assert.Equal(start + 2, await feed.GetPositionAsync(Cancelled));
        Assert.Null(await feed.ReadAsync(start - 1, 100, Cancelled));
        Assert.False(feed.IsImmediate);
    }

    public async ValueTask DisposeAsync()
    {
        await store.DisposeAsync();
        folder.Dispose();
    }

    private Task<string> WriteAsync(WriteKind kind, string row) =>
        store.WriteAsync("Things", new RowWrite(kind, "p", row, kind == WriteKind.Delete ? null : "{}"), Cancelled);
}
