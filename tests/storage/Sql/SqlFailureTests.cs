namespace Ham4Db.Storage.Tests.Sql;

/// <summary>What can be wrong with a store on a database server, and what a person is told.</summary>
public abstract class SqlFailureTests(StoreServer server)
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Several_that_start_at_once_on_nothing_all_succeed()
    {
        var address = server.NewAddress();
        var stores = await Task.WhenAll(
            Enumerable.Range(0, 6).Select(_ => Task.Run(() => TableStoreFactory.Open(address), Ct))
        );
        await Task.WhenAll(
            stores.Select((store, i) => store.WriteAsync("things", new(WriteKind.Insert, "p", $"{i}", "1"), Ct))
        );
        Assert.Equal(6, await stores[0].QueryAsync("things", new(), Ct).CountAsync(Ct));
        foreach (var store in stores)
        {
            await ((IAsyncDisposable)store).DisposeAsync();
        }
    }

    [Fact]
    public async Task Tables_of_a_newer_version_are_refused_and_left_alone()
    {
        var address = server.NewAddress();
        await ((IAsyncDisposable)TableStoreFactory.Open(address)).DisposeAsync();
        await server.ExecuteAsync(SchemaOf(address), "UPDATE ham4db_state SET format = 2");
        var error = Refused(address);
        Assert.Contains("format 2", error.Message, StringComparison.Ordinal);
        Assert.Contains("newer version", error.Message, StringComparison.Ordinal);
        await server.ExecuteAsync(SchemaOf(address), "UPDATE ham4db_state SET format = 1");
        await ((IAsyncDisposable)TableStoreFactory.Open(address)).DisposeAsync();
    }

    [Fact]
    public void A_wrong_password_names_the_user_and_not_the_password()
    {
        var address = server.NewAddress();
        var error = Refused(
            address.Replace(Uri.EscapeDataString(StoreServer.AccountPassword), "wrong-secret", StringComparison.Ordinal)
        );
        Assert.Contains("refused the user 'store'", error.Message, StringComparison.Ordinal);
        Assert.Contains(server.Host, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("wrong-secret", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_is_not_there_is_named()
    {
        var port = Topologies.FreePorts.Choose();
        var error = Refused($"{server.Scheme}://store:hidden@127.0.0.1:{port}/ham4db");
        Assert.Contains($"127.0.0.1:{port} cannot be used", error.Message, StringComparison.Ordinal);
        Assert.Contains("check that it runs", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_that_the_server_refuses_leaves_the_store_usable()
    {
        var address = server.NewAddress();
        var store = (SqlTableStore)TableStoreFactory.Open(address);
        await store.WriteAsync("things", new(WriteKind.Insert, "p", "r", "1"), Ct);
        var position = await store.GetPositionAsync(Ct);
        await server.ExecuteAsync(
            SchemaOf(address),
            "ALTER TABLE ham4db_row ADD CONSTRAINT small CHECK (char_length(json) < 10)"
        );
        // Those that go together with it are written.
        var others = Enumerable
            .Range(0, 50)
            .Select(i => store.WriteAsync("things", new(WriteKind.Insert, "p", $"{i}", "1"), Ct))
            .ToList();
        var error = await Assert.ThrowsAsync<StoreUnavailableException>(() =>
            store.WriteAsync("things", new(WriteKind.Insert, "p", "s", "12345678901"), Ct)
        );
        Assert.Contains("small", error.Message, StringComparison.Ordinal);
        await Task.WhenAll(others);
        await store.WriteAsync("things", new(WriteKind.Insert, "p", "s", "1"), Ct);
        Assert.Equal(position + 51, await store.GetPositionAsync(Ct));
        await store.DisposeAsync();
    }

    [Fact]
    public async Task Connections_that_the_server_ended_are_replaced()
    {
        await using var store = (SqlTableStore)TableStoreFactory.Open(server.NewAddress());
        await store.WriteAsync("things", new(WriteKind.Insert, "p", "r", "1"), Ct);
        await EndSessionsAsync();
        await store.WriteAsync("things", new(WriteKind.Insert, "p", "s", "1"), Ct);
        await EndSessionsAsync();
        Assert.Equal(2, await store.QueryAsync("things", new(), Ct).CountAsync(Ct));
    }

    [Fact]
    public async Task A_writer_whose_machine_is_gone_keeps_the_others_waiting_for_seconds_only()
    {
        var address = server.NewAddress();
        await using var store = (SqlTableStore)TableStoreFactory.Open(address);
        var parsed = StoreAddress.Parse(address);
        SqlDialect dialect = parsed.IsPostgreSql ? new PostgreSqlDialect() : new MySqlDialect();
        await using var source = dialect.Connect(parsed, parsed.Hosts[0], 1);
        var gone = await source.OpenConnectionAsync(Ct);
        await using var command = dialect
            .Begin(isLogged: true)
            .Then("SELECT position FROM ham4db_state WHERE id = 1 FOR UPDATE")
            .On(gone);
        await command.ExecuteNonQueryAsync(Ct);
        await store.WriteAsync("things", new(WriteKind.Insert, "p", "r", "1"), Ct);
        Assert.NotNull(await store.GetAsync("things", "p", "r", Ct));
        // It learns that its session was ended.
        await Record.ExceptionAsync(() => gone.DisposeAsync().AsTask());
    }

    [Fact]
    public async Task Closing_finishes_the_writes_that_wait_and_refuses_later_ones()
    {
        var address = server.NewAddress();
        var store = TableStoreFactory.Open(address);
        var writes = Enumerable
            .Range(0, 500)
            .Select(i => store.WriteAsync("rows", new(WriteKind.Insert, "p", $"{i}", "1"), Ct))
            .ToList();
        await ((IAsyncDisposable)store).DisposeAsync();
        await Task.WhenAll(writes);
        await Assert.ThrowsAsync<ObjectDisposedException>(() =>
            store.WriteAsync("rows", new(WriteKind.Insert, "p", "late", "1"), Ct)
        );
        await Assert.ThrowsAsync<ObjectDisposedException>(() => store.GetAsync("rows", "p", "0", Ct));
        await using var again = (SqlTableStore)TableStoreFactory.Open(address);
        Assert.Equal(500, await again.QueryAsync("rows", new(), Ct).CountAsync(Ct));
    }

    /// <summary>Ends all sessions of the store's account.</summary>
    protected abstract Task EndSessionsAsync();

    protected static StoreUnavailableException Refused(string address) =>
        Assert.Throws<StoreUnavailableException>(() => TableStoreFactory.Open(address));

    protected static string SchemaOf(string address) => StoreAddress.Parse(address).Schema;
}
