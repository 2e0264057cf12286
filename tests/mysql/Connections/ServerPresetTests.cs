using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Tests.Support;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Connections;

/// <summary>What a server's configuration presets for clients, and what it does to connections that are kept.</summary>
public sealed class ServerPresetTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb, "max_statement_time = 0.5")]
    [InlineData(Flavor.MySql, "max_execution_time = 500")]
    [InlineData(Flavor.MySql57, "max_execution_time = 500")]
    public async Task Limits_and_presets_for_clients_do_not_bind_us(Flavor flavor, string limit)
    {
        await using var lab = await Lab.StartAsync(flavor, semiSync: false);
        await lab.WriteAsync(lab.Primary);
        await Lab.EventuallyAsync("the row arrives", async () => await lab.RowsAsync(lab.Replica) == 1);
        foreach (var server in lab.Topology.Servers)
        {
            await server.ExecuteAsync(
                $"SET GLOBAL autocommit = 0, sql_select_limit = 1{(limit.Length > 0 ? ", " + limit : "")}",
                Token
            );
        }

        Assert.True((await lab.Engine.PingAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token)).IsAlive);
        await lab.ProbeAsync(lab.Primary);
        await using var session = await lab.SessionAsync(lab.Replica);
        var missing = flavor == Flavor.MariaDb ? "0-1-9999" : $"{(await lab.ProbeAsync(lab.Primary)).ServerId}:9999";
        Assert.False(await session.WaitForGtidSetAsync(missing, Lab.Second * 2, Token));

        // Kept connections hold no transaction open, behind which this would wait.
        await lab.Primary.ExecuteAsync(
            $"SET SESSION lock_wait_timeout = 5; SET SESSION autocommit = 1; ALTER TABLE {lab.Topology.DemoSchema}.writes ADD COLUMN more INT",
            Token
        );
        Assert.Equal(
            0,
            await lab.Primary.QueryAsync<long>("SELECT COUNT(*) FROM information_schema.INNODB_TRX", Token)
        );
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_server_that_ended_idle_connections_and_died_is_dead(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 1, semiSync: false);
        await IdleTooLongAsync(lab);
        lab.Primary.Kill();

        for (var i = 0; i < 3; i++)
        {
            var answer = await lab.Engine.PingAsync(Lab.Key(lab.Primary), Lab.Second * 2, Token);
            Assert.Equal((false, ProbeFailureKind.Refused), (answer.IsAlive, answer.Failure!.Kind));
        }
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_server_that_ended_idle_connections_is_fenced(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 1, semiSync: false);
        await IdleTooLongAsync(lab);

        Assert.True(await lab.Engine.TryFenceAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token));

        Assert.True((await lab.ProbeAsync(lab.Primary)).IsReadOnly);
    }

    private static async Task IdleTooLongAsync(Lab lab)
    {
        await lab.Primary.ExecuteAsync("SET GLOBAL wait_timeout = 1", Token);
        for (var i = 0; i < 3; i++)
        {
            Assert.True((await lab.Engine.PingAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token)).IsAlive);
        }
        await lab.ProbeAsync(lab.Primary);

        // The connection that listens for a shutdown is never idle.
        await Lab.EventuallyAsync("the server has ended all kept connections", async () =>
            await lab.Primary.QueryAsync<int>(
                $"SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = '{lab.Topology.ManagerUser}' AND COMMAND = 'Sleep'",
                Token
            ) == 0
        );
    }
}
