using System.Diagnostics;
using Ham4Db.Topologies;

namespace Ham4Db.Storage.Tests.Sql;

/// <summary>The store's own primary is replaced while it is used.</summary>
public sealed class FailoverTests
{
    private const string Table = "things";

    // Five seconds, and what a busy machine needs besides.
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(8);

    public static TheoryData<string> Engines => ["mariadb", "mysql", "postgresql"];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Engines))]
    public async Task After_its_primary_died_the_next_is_used_and_nothing_that_was_acknowledged_is_missing(
        string engine
    )
    {
        await using var pair = await StartAsync(engine);
        await using var store = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await using var idle = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await WriteAsync(store, "before");
        var position = await store.GetPositionAsync(Ct);
        Assert.Equal(position, await idle.GetPositionAsync(Ct));

        pair.Kill();
        var promotion = Task.Delay(500, Ct)
            .ContinueWith(_ => pair.PromoteAsync(), Ct, TaskContinuationOptions.None, TaskScheduler.Default)
            .Unwrap();
        var watch = Stopwatch.StartNew();
        Assert.NotNull(await store.GetAsync(Table, "p", "before", Ct));
        Assert.InRange(watch.Elapsed, TimeSpan.Zero, Bound);
        await promotion;
        await WriteAsync(store, "after");
        await CheckFeedAsync(store, position);
        await CheckFeedAsync(idle, position);
        Assert.Equal(
            ["after", "before"],
            await idle.QueryAsync(Table, new(), Ct).Select(row => row.RowKey).ToListAsync(Ct)
        );
    }

    [Theory]
    [MemberData(nameof(Engines))]
    public async Task A_primary_that_hangs_holds_nobody_for_long_and_writes_nothing_when_it_wakes_up(string engine)
    {
        await using var pair = await StartAsync(engine);
        await using var store = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await WriteAsync(store, "before");
        pair.Hang();
        var lost = await Task.WhenAll(
            TimeAsync(() => WriteAsync(store, "lost")),
            TimeAsync(() => store.GetAsync(Table, "p", "before", Ct)),
            TimeAsync(() => store.GetPositionAsync(Ct).AsTask())
        );
        Assert.All(lost, call => Assert.InRange(call.Time, TimeSpan.Zero, Bound));
        Assert.All(lost, call =>
            Assert.DoesNotContain(StoreServer.AccountPassword, $"{call.Error}", StringComparison.Ordinal)
        );
        Assert.All(lost, call => Assert.IsType<StoreUnavailableException>(call.Error));

        await pair.PromoteAsync();
        var watch = Stopwatch.StartNew();
        while ((await TimeAsync(() => WriteAsync(store, "after"))).Error is not null)
        {
            Assert.InRange(watch.Elapsed, TimeSpan.Zero, Bound);
        }
        pair.Resume();
        await WriteAsync(store, "later");
        Assert.Equal(
            ["after", "before", "later"],
            await store.QueryAsync(Table, new(), Ct).Select(row => row.RowKey).ToListAsync(Ct)
        );
    }

    [Theory]
    [MemberData(nameof(Engines))]
    public async Task A_primary_that_became_read_only_is_left(string engine)
    {
        await using var pair = await StartAsync(engine);
        await using var store = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await using var reader = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await WriteAsync(store, "before");
        Assert.NotNull(await reader.GetAsync(Table, "p", "before", Ct));
        await pair.RetireAsync();
        await pair.PromoteAsync();
        await WriteAsync(store, "after");
        // It asks the old one first, which does not have the row.
        Assert.NotNull(await reader.GetAsync(Table, "p", "after", Ct));
    }

    // Otherwise reads would hide a store that takes no writes, and no manager would turn to its local copy.
    [Fact]
    public async Task A_primary_whose_commits_stall_is_not_read_either()
    {
        await using var pair = await PostgreSqlPair.StartAsync();
        await using var store = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await WriteAsync(store, "before");
        pair.KillStandby();

        await Assert.ThrowsAsync<StoreUnavailableException>(() => WriteAsync(store, "waiting"));

        await Assert.ThrowsAsync<StoreUnavailableException>(() => store.GetAsync(Table, "p", "before", Ct));
    }

    private static async Task<IStorePair> StartAsync(string engine) =>
        engine switch
        {
            "mariadb" => await MySqlPair.StartAsync(ServerFlavor.MariaDb),
            "mysql" => await MySqlPair.StartAsync(ServerFlavor.MySql),
            _ => await PostgreSqlPair.StartAsync(),
        };

    // Whoever followed the old server reads everything anew, and positions go on rising.
    private static async Task CheckFeedAsync(SqlTableStore store, long before)
    {
        var now = await store.GetPositionAsync(Ct);
        Assert.True(now > before);
        Assert.Null(await store.ReadAsync(before, 100, Ct));
        Assert.Empty((await store.ReadAsync(now, 100, Ct))!);
    }

    private static Task<string> WriteAsync(SqlTableStore store, string row) =>
        store.WriteAsync(Table, new(WriteKind.Insert, "p", row, "{}"), Ct);

    private static async Task<(TimeSpan Time, Exception? Error)> TimeAsync(Func<Task> call)
    {
        var watch = Stopwatch.StartNew();
        try
        {
            await call();
            return (watch.Elapsed, null);
        }
        catch (StoreUnavailableException e)
        {
            return (watch.Elapsed, e);
        }
    }
}
