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

    [Theory]
    [MemberData(nameof(Engines))]
    public async Task A_primary_that_has_stopped_is_not_waited_for_by_a_manager_with_a_local_copy(string engine)
    {
        await using var pair = await StartAsync(engine);
        await using var store = new SqlTableStore(StoreAddress.Parse(pair.Address) with { FailsWhenRefused = true });
        await WriteAsync(store, "before");

        pair.Kill();
        var error = await Assert.ThrowsAsync<StoreUnavailableException>(() => store.GetAsync(Table, "p", "before", Ct));

        Assert.True(error.IsRefused, error.Message);
    }

    [Theory]
    [InlineData("mariadb")]
    [InlineData("postgresql")]
    public async Task A_replica_gets_one_login_a_second_while_its_promotion_is_awaited(string engine)
    {
        await using var pair = await StartAsync(engine);
        await using var store = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await WriteAsync(store, "before");
        await pair.CatchUpAsync();
        var watch = Stopwatch.StartNew();
        var before = await pair.CountLoginsAsync();

        pair.Kill();
        await Assert.ThrowsAsync<StoreUnavailableException>(() => store.GetAsync(Table, "p", "before", Ct));

        // The test's own logins count too, and PostgreSQL reports the store's first one late.
        Assert.InRange(await pair.CountLoginsAsync() - before, 1, watch.Elapsed.TotalSeconds + 5);
    }

    [Theory]
    [MemberData(nameof(Engines))]
    public async Task Unlogged_writes_are_read_by_all_and_reach_no_replica(string engine)
    {
        await using var pair = await StartAsync(engine);
        await pair.AllowUnloggedWritesAsync();
        await using var store = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await using var other = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await store.WriteBatchAsync(Table, [Beat("lease", 1), Beat("member", 1), Beat("news", 1), Beat("gone", 1)], Ct);
        var first = (await other.GetAsync(Table, "p", "lease", Ct))!.ETag;
        var position = await other.GetPositionAsync(Ct);

        await store.WriteAsync(Table, Beat("lease", 2) with { Kind = WriteKind.Replace, IfMatch = first }, Ct);
        await store.WriteBatchAsync(Table, [Beat("news", 2), Beat("gone", 2)], Ct);
        await store.WriteAsync(Table, Beat("member", 2) with { Replication = RowReplication.FeedOnly }, Ct);

        Assert.Equal(["gone 2", "lease 2", "member 2", "news 2"], await ListAsync(other));
        Assert.Equal(["member"], (await other.ReadAsync(position, 100, Ct))!.Select(change => change.RowKey));
        await Assert.ThrowsAsync<RowConflictException>(() =>
            other.WriteAsync(Table, new(WriteKind.Replace, "p", "lease", "9", first), Ct)
        );

        // These use the sessions of the unlogged writes, and change rows whose hidden versions the replica lacks.
        await store.WriteAsync(Table, new(WriteKind.Upsert, "p", "news", "3"), Ct);
        await store.WriteAsync(Table, new(WriteKind.Delete, "p", "gone"), Ct);
        Assert.Equal(["lease 2", "member 2", "news 3"], await ListAsync(other));
        await pair.CatchUpAsync();
        await pair.RetireAsync();
        await pair.PromoteAsync();

        Assert.Equal(["lease 1", "member 1", "news 3"], await ListAsync(other));
    }

    [Theory, InlineData("mariadb"), InlineData("mysql")]
    public async Task An_account_that_may_not_skip_the_log_logs_everything(string engine)
    {
        await using var pair = await StartAsync(engine);
        await using var store = new SqlTableStore(StoreAddress.Parse(pair.Address));
        await store.WriteAsync(Table, Beat("lease", 1), Ct);
        await store.WriteAsync(Table, Beat("lease", 2), Ct);

        await pair.CatchUpAsync();
        await pair.RetireAsync();
        await pair.PromoteAsync();

        Assert.Equal(["lease 2"], await ListAsync(store));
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

    private static RowWrite Beat(string row, int beat) =>
        new(WriteKind.Upsert, "p", row, $"{beat}") { Replication = RowReplication.None };

    private static async Task<List<string>> ListAsync(SqlTableStore store) =>
        await store.QueryAsync(Table, new(), Ct).Select(row => $"{row.RowKey} {row.Json}").ToListAsync(Ct);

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
