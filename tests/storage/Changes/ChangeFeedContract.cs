using System.Collections.Concurrent;

namespace Ham4Db.Storage.Tests.Changes;

/// <summary>What every store does that tells its changes at once. Each test has a store of its own.</summary>
public abstract class ChangeFeedContract : IAsyncLifetime
{
    private readonly List<IAsyncDisposable> _stores = [];

    private ITableStore Store { get; set; } = null!;

    private IChangeFeed Feed => (IChangeFeed)Store;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync()
    {
        Store = Another();
        return ValueTask.CompletedTask;
    }

    public virtual async ValueTask DisposeAsync()
    {
        foreach (var store in _stores)
        {
            await store.DisposeAsync();
        }
        GC.SuppressFinalize(this);
    }

    /// <summary>The same store again, as another process has it.</summary>
    protected abstract ITableStore Open();

    [Fact]
    public async Task Every_kind_of_change_is_told_in_order_and_those_of_others_too()
    {
        Assert.True(Feed.IsImmediate);
        Assert.Equal(0, await Feed.GetPositionAsync(Cancelled));
        await WriteAsync(Store, WriteKind.Insert, "a");
        await WriteAsync(Store, WriteKind.Upsert, "a");
        await WriteAsync(Store, WriteKind.Replace, "a");
        await WriteAsync(Another(), WriteKind.Upsert, "späce / key");
        await WriteAsync(Store, WriteKind.Delete, "a");
        await WriteAsync(Store, WriteKind.Delete, "a");
        await Assert.ThrowsAsync<RowConflictException>(() => WriteAsync(Store, WriteKind.Replace, "nosuch"));

        var changes = await Feed.ReadAsync(0, 100, Cancelled);
        Assert.Equal(
            ["1 a", "2 a", "3 a", "4 späce / key", "5 a"],
            changes!.Select(change => $"{change.Position} {change.RowKey}")
        );
        Assert.All(changes!, change => Assert.Equal(("things", "p"), (change.Table, change.PartitionKey)));
        Assert.Equal(5, await Feed.GetPositionAsync(Cancelled));
        Assert.Equal(
            ["4 späce / key"],
            (await Feed.ReadAsync(3, 1, Cancelled))!.Select(change => $"{change.Position} {change.RowKey}")
        );
        Assert.Empty((await Feed.ReadAsync(5, 100, Cancelled))!);
    }

    [Fact]
    public async Task Who_is_too_far_behind_or_comes_from_elsewhere_is_told_so()
    {
        Assert.Null(await Feed.ReadAsync(7, 100, Cancelled));
        for (var i = 0; i < 670; i++)
        {
            await Store.WriteBatchAsync(
                "things",
                [.. Enumerable.Range(0, 100).Select(k => new RowWrite(WriteKind.Upsert, "p", $"{k}", "{}"))],
                Cancelled
            );
        }
        Assert.Equal(67_000, await Feed.GetPositionAsync(Cancelled));
        Assert.Null(await Feed.ReadAsync(0, 100, Cancelled));
        Assert.Equal(100, (await Feed.ReadAsync(66_000, 100, Cancelled))!.Count);
    }

    [Fact]
    public async Task Of_several_that_write_at_once_no_change_is_missed_and_none_comes_late()
    {
        const int Writers = 4;
        const int Times = 150;
        using var done = new CancellationTokenSource();
        var seen = new ConcurrentQueue<RowChange>();
        var follower = Task.Run(() => FollowAsync((IChangeFeed)Another(), seen, done.Token), Cancelled);
        await Task.WhenAll(
            Enumerable
                .Range(0, Writers)
                .Select(writer =>
                    Task.Run(() => CountAsync(Another(), (IChangeFeed)Another(), writer, Times), Cancelled)
                )
        );
        await done.CancelAsync();
        await follower;
        var changes = seen.ToList();
        Assert.Equal(
            Enumerable.Range(1, changes.Count).Select(i => (long)i),
            changes.Select(change => change.Position)
        );
        Assert.Equal(Writers * Times, changes.Count);
        for (var writer = 0; writer < Writers; writer++)
        {
            Assert.Equal(
                Enumerable.Range(0, Times).Select(i => $"{i:D4}"),
                changes.Where(change => change.PartitionKey == $"{writer}").Select(change => change.RowKey)
            );
        }
    }

    private static async Task FollowAsync(IChangeFeed feed, ConcurrentQueue<RowChange> seen, CancellationToken done)
    {
        for (var position = 0L; ; )
        {
            var isLast = done.IsCancellationRequested;
            var changes = await feed.ReadAsync(position, 50, Cancelled);
            Assert.NotNull(changes);
            foreach (var change in changes)
            {
                seen.Enqueue(change);
            }
            if (changes.Count > 0)
            {
                position = changes[^1].Position;
            }
            else if (isLast)
            {
                return;
            }
        }
    }

    // Once a write is acknowledged, whoever asks finds it, and the row as it was written.
    private static async Task CountAsync(ITableStore store, IChangeFeed others, int writer, int times)
    {
        for (var i = 0; i < times; i++)
        {
            var before = await others.GetPositionAsync(Cancelled);
            await store.WriteAsync("Things", new RowWrite(WriteKind.Insert, $"{writer}", $"{i:D4}", "{}"), Cancelled);
            Assert.True(await others.GetPositionAsync(Cancelled) > before);
            Assert.Contains((await others.ReadAsync(before, 1000, Cancelled))!, change =>
                change.PartitionKey == $"{writer}" && change.RowKey == $"{i:D4}"
            );
            Assert.NotNull(await ((ITableStore)others).GetAsync("Things", $"{writer}", $"{i:D4}", Cancelled));
        }
    }

    private ITableStore Another()
    {
        var store = Open();
        lock (_stores)
        {
            _stores.Add((IAsyncDisposable)store);
        }
        return store;
    }

    private static Task<string> WriteAsync(ITableStore store, WriteKind kind, string row) =>
        store.WriteAsync("Things", new RowWrite(kind, "p", row, kind == WriteKind.Delete ? null : "{}"), Cancelled);
}
