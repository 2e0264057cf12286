using Ham4Db.Topologies;

namespace Ham4Db.Engines.MySql.Tests.Support;

/// <summary>What the other tests rely on when they get a server that has been used.</summary>
public sealed class ServerPoolTests : IAsyncDisposable
{
    private readonly ServerPool _pool = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_used_server_comes_back_without_its_data_logs_settings_and_clients()
    {
        await using var first = await StartAsync(servers: 2);
        var gtids = await first.Primary.QueryAsync<string>("SELECT @@gtid_executed", Token);
        await first.Primary.ExecuteAsync(
            "CREATE DATABASE left_over; SET PERSIST max_connections = 77; FLUSH BINARY LOGS",
            Token
        );
        await first
            .Servers[1]
            .ExecuteAsync(
                "STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 3600; SET GLOBAL read_only = OFF",
                Token
            );
        await using var client = await first.Primary.OpenAsync(Token);
        await first.DisposeAsync();

        await using var second = await StartAsync(servers: 2);

        Assert.Equal(first.Servers.Select(server => server.Pid), second.Servers.Select(server => server.Pid));
        Assert.False(await client.PingAsync(Token));
        Assert.Equal(gtids, await second.Primary.QueryAsync<string>("SELECT @@gtid_executed", Token));
        Assert.Empty(await second.Primary.QueryRowsAsync("SHOW DATABASES LIKE 'left_over'", Token));
        Assert.Single(await second.Primary.QueryRowsAsync("SHOW BINARY LOGS", Token));
        Assert.Equal(100, await second.Primary.QueryAsync<int>("SELECT @@max_connections", Token));
        Assert.Equal(1, await second.Servers[1].QueryAsync<int>("SELECT @@super_read_only", Token));
        Assert.Equal(
            "0",
            Assert.Single(await second.Servers[1].QueryRowsAsync("SHOW REPLICA STATUS", Token))["SQL_Delay"]
        );
    }

    [Theory]
    [InlineData("CREATE USER somebody")]
    [InlineData("CHANGE REPLICATION FILTER REPLICATE_IGNORE_DB = (anything)")]
    [InlineData(
        "XA START 'left'; INSERT INTO ham4db_demo.writes (id, token) VALUES (1, ''); XA END 'left'; XA PREPARE 'left'"
    )]
    public async Task One_that_cannot_be_made_as_it_was_is_killed(string change)
    {
        await using var first = await StartAsync(servers: 1);
        await first.Primary.ExecuteAsync(change, Token);
        await first.DisposeAsync();

        Assert.False(first.Primary.IsRunning);
    }

    [Fact]
    public async Task Those_that_wait_end_with_the_pool()
    {
        await using var topology = await StartAsync(servers: 1);
        await topology.DisposeAsync();
        Assert.True(topology.Primary.IsRunning);

        await _pool.DisposeAsync();

        Assert.False(topology.Primary.IsRunning);
        Assert.False(File.Exists(topology.Primary.ErrorLogPath));
    }

    public ValueTask DisposeAsync() => _pool.DisposeAsync();

    private Task<Topology> StartAsync(int servers) =>
        Topology.StartAsync(
            new TopologyOptions
            {
                Flavor = ServerFlavor.MySql,
                Layout = new([-1, .. Enumerable.Repeat(0, servers - 1)]),
                SemiSync = false,
                Pool = _pool,
            },
            Token
        );
}
