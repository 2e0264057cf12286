using System.Text.Json.Nodes;

namespace Ham4Db.Storage.Tests.Detached;

/// <summary>What a process does while the store that it shares with others cannot be reached, and what is there when it is back.</summary>
public sealed class DetachedTests : IAsyncLifetime
{
    internal static readonly CopiedTables Tables = new(
        All: ["decisions"],
        Own: ["steps"],
        Unmerged: ["leases"],
        Order: "epoch"
    )
    {
        SharedOnly = ["jobs"],
    };

    private readonly TempFolder _folder = new();
    private readonly SqliteTableStore _shared;
    private readonly List<StoreNotice> _notices = [];

    public DetachedTests() => _shared = new SqliteTableStore(Path.Combine(_folder.Path, "shared.db"));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _shared.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task It_goes_on_with_everybodys_rows_and_merges_what_was_changed_when_the_store_is_back()
    {
        await WriteAsync(_shared, "decisions", "a", """{"epoch":1,"rule":"old"}""");
        var link = new InterruptedStore(_shared);
        await using var store = Open(link, "copy");
        await WriteAsync(store, "steps", "own", """{"step":"fence"}""");
        await WriteAsync(_shared, "decisions", "b", """{"epoch":5}""");
        await UntilAsync("the copy is whole", () => IsCopiedAsync(link, store, "b"));

        Assert.Equal("""{"epoch":1,"rule":"old"}""", await ReadAsync(store, "decisions", "a"));
        Assert.Equal("""{"step":"fence"}""", await ReadAsync(store, "steps", "own"));
        var position = await store.GetPositionAsync(Token);
        await WriteAsync(store, "decisions", "a", """{"epoch":2,"rule":"old","primary":"db-2"}""");
        await WriteAsync(store, "decisions", "c", """{"epoch":1}""");
        await store.WriteAsync("decisions", new RowWrite(WriteKind.Delete, "p", "b"), Token);
        await WriteAsync(store, "leases", "mine", "{}");
        Assert.Equal(
            ["a", "c", "b"],
            (await store.ReadAsync(position, 100, Token))!.Where(c => c.Table == "decisions").Select(c => c.RowKey)
        );
        // Meanwhile another process, which can reach it, changes the same row.
        await WriteAsync(_shared, "decisions", "a", """{"epoch":1,"rule":"new"}""");

        link.IsDown = false;
        await UntilAsync("it is back", () => Task.FromResult(store.Detached is null));
        Assert.Equal(
            JsonNode.Parse("""{"epoch":2,"rule":"new","primary":"db-2"}""")!.ToJsonString(),
            Sorted(await ReadAsync(_shared, "decisions", "a"), "epoch", "rule", "primary")
        );
        Assert.Equal("""{"epoch":1}""", await ReadAsync(_shared, "decisions", "c"));
        Assert.Null(await ReadAsync(_shared, "decisions", "b"));
        Assert.Null(await ReadAsync(_shared, "leases", "mine"));
        Assert.Null(await store.ReadAsync(position, 100, Token));
        Assert.Equal(["The store is down.", ""], _notices.Select(n => n.Problem));
    }

    [Fact]
    public async Task A_table_that_needs_the_shared_store_is_unavailable_instead_of_empty()
    {
        await WriteAsync(_shared, "decisions", "a", "{}");
        await WriteAsync(_shared, "jobs", "drill", "{}");
        var link = new InterruptedStore(_shared);
        await using var store = Open(link, "copy");
        await UntilAsync("the copy is whole", () => IsCopiedAsync(link, store, "a"));

        await Assert.ThrowsAsync<StoreUnavailableException>(() => ReadAsync(store, "jobs", "drill"));
        await Assert.ThrowsAsync<StoreUnavailableException>(async () =>
            await store.QueryAsync("jobs", new RowRange("p"), Token).ToListAsync(Token)
        );
        await Assert.ThrowsAsync<StoreUnavailableException>(() => WriteAsync(store, "jobs", "other", "{}"));

        link.IsDown = false;
        await UntilAsync("it is back", () => Task.FromResult(store.Detached is null));
        Assert.Equal("{}", await ReadAsync(store, "jobs", "drill"));
        Assert.Null(await ReadAsync(store, "jobs", "other"));
    }

    [Fact]
    public async Task A_process_that_starts_while_the_store_is_down_begins_with_the_copy_and_one_without_a_copy_says_why_it_cannot()
    {
        await WriteAsync(_shared, "decisions", "a", """{"epoch":1}""");
        var link = new InterruptedStore(_shared);
        await using (var first = Open(link, "copy"))
        {
            await UntilAsync("the copy is whole", () => IsCopiedAsync(link, first, "a"));
            // It dies with this unmerged.
            await WriteAsync(first, "decisions", "a", """{"epoch":2}""");
        }

        Assert.Equal("The store is down.", Assert.Throws<StoreUnavailableException>(() => Open(link, "none")).Message);
        await using var second = Open(link, "copy");
        Assert.Equal("""{"epoch":2}""", await ReadAsync(second, "decisions", "a"));
        link.IsDown = false;
        await UntilAsync("it is back", () => Task.FromResult(second.Detached is null));
        Assert.Equal("""{"epoch":2}""", await ReadAsync(_shared, "decisions", "a"));
    }

    [Fact]
    public async Task Of_two_that_changed_the_same_the_one_that_is_further_wins_and_nothing_else_is_lost()
    {
        await WriteAsync(_shared, "decisions", "a", """{"epoch":1,"last":"x","rules":{"one":1}}""");
        InterruptedStore[] links = [new(_shared), new(_shared)];
        await using var first = Open(links[0], "first");
        await using var second = Open(links[1], "second");
        await UntilAsync("both copies are whole", async () =>
            await IsCopiedAsync(links[0], first, "a") && await IsCopiedAsync(links[1], second, "a")
        );
        await WriteAsync(first, "decisions", "a", """{"epoch":3,"last":"first","rules":{"one":1,"two":2}}""");
        await WriteAsync(second, "decisions", "a", """{"epoch":2,"last":"second","rules":{"one":1,"three":3}}""");
        foreach (var link in links)
        {
            link.IsDown = false;
        }
        await UntilAsync("both are back", () => Task.FromResult(first.Detached is null && second.Detached is null));
        var merged = JsonNode.Parse((await ReadAsync(_shared, "decisions", "a"))!)!;
        Assert.Equal((3, "first"), ((int)merged["epoch"]!, (string)merged["last"]!));
        Assert.Equal(["one", "three", "two"], merged["rules"]!.AsObject().Select(rule => rule.Key).Order());
    }

    [Fact]
    public async Task A_store_that_is_back_for_a_moment_is_left_again()
    {
        await WriteAsync(_shared, "decisions", "a", """{"epoch":1}""");
        var link = new InterruptedStore(_shared);
        await using var store = Open(link, "copy");
        await UntilAsync("the copy is whole", () => IsCopiedAsync(link, store, "a"));
        link.Flaps = true;
        await UntilAsync("it is back", () => Task.FromResult(store.Detached is null));
        await UntilAsync("the copy is used again", () => IsCopiedAsync(link, store, "a"));
    }

    [Fact]
    public async Task Empty_batches_do_not_hide_that_the_store_is_down()
    {
        await WriteAsync(_shared, "decisions", "a", """{"epoch":1}""");
        var link = new InterruptedStore(_shared);
        await using var store = Open(link, "copy");

        await UntilAsync("the copy is used", async () =>
        {
            await store.WriteBatchAsync("decisions", [], Token);
            return await IsCopiedAsync(link, store, "a");
        });

        Assert.NotNull(store.Detached);
    }

    [Fact]
    public async Task A_reader_with_an_outdated_position_does_not_hide_that_the_store_is_down()
    {
        await WriteAsync(_shared, "decisions", "a", """{"epoch":1}""");
        var link = new InterruptedStore(_shared);
        await using var store = Open(link, "copy");

        await UntilAsync("the copy is used", async () =>
        {
            Assert.Null(await store.ReadAsync(after: long.MaxValue, limit: 1, Token));
            return await IsCopiedAsync(link, store, "a");
        });

        Assert.NotNull(store.Detached);
    }

    [Fact]
    public async Task Reads_do_not_hide_that_the_store_commits_nothing()
    {
        var link = new InterruptedStore(_shared);
        await using var store = Open(link, "copy");
        await UntilAsync("a whole round was copied", () => Task.FromResult(link.Rounds >= 2));
        link.FailsWrites = true;

        await UntilAsync("the copy is used", async () =>
        {
            await ReadAsync(store, "decisions", "a");
            await Record.ExceptionAsync(() => WriteAsync(store, "decisions", "a", "{}"));
            return store.Detached is not null;
        });
        var failed = link.FailedWrites;
        await UntilAsync("it has tried to return", () => Task.FromResult(link.FailedWrites > failed));
        Assert.Single(_notices);

        link.FailsWrites = false;
        await UntilAsync("it is back", () => Task.FromResult(store.Detached is null));
    }

    private DetachableTableStore Open(InterruptedStore link, string copy) =>
        new(
            () => link.IsDown ? throw new StoreUnavailableException("The store is down.") : link,
            new SqliteTableStore(Path.Combine(_folder.Path, copy + ".db")),
            Tables,
            _notices.Add,
            exception => throw exception,
            TimeProvider.System
        );

    // Takes the store away and looks whether the copy has the row.
    private static async Task<bool> IsCopiedAsync(InterruptedStore link, DetachableTableStore store, string row)
    {
        if (!link.IsDown)
        {
            var rounds = link.Rounds;
            await UntilAsync("a whole round was copied", () => Task.FromResult(link.Rounds >= rounds + 2));
            link.IsDown = true;
        }

        try
        {
            return await ReadAsync(store, "decisions", row) is not null;
        }
        catch (StoreUnavailableException)
        {
            return false;
        }
    }

    private static string Sorted(string? json, params string[] names)
    {
        var row = JsonNode.Parse(json!)!.AsObject();
        Assert.Equal(names.Order(), row.Select(p => p.Key).Order());
        return new JsonObject(names.Select(name => KeyValuePair.Create(name, row[name]?.DeepClone()))).ToJsonString();
    }

    private static Task<string> WriteAsync(ITableStore store, string table, string row, string json) =>
        store.WriteAsync(table, new RowWrite(WriteKind.Upsert, "p", row, json), Token);

    private static async Task<string?> ReadAsync(ITableStore store, string table, string row) =>
        (await store.GetAsync(table, "p", row, Token))?.Json;

    private static async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        var end = TimeProvider.System.GetTimestamp();
        while (!await condition())
        {
            Assert.True(TimeProvider.System.GetElapsedTime(end) < TimeSpan.FromSeconds(30), $"In vain: {what}");
            await Task.Delay(50, Token);
        }
    }
}
