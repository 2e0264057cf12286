using Ham4Db.Engines.MySql.Tests.Support;
using MySqlConnector;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

public sealed class ClientTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb, "SUPER, READ_ONLY ADMIN")]
    [InlineData(Flavor.MySql, "CONNECTION_ADMIN")]
    public async Task All_who_could_write_are_ended_and_who_cannot_be_is_named(Flavor flavor, string rights)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 3);
        await lab.Primary.ExecuteAsync(
            $"CREATE USER job@'%' IDENTIFIED BY 'job'; GRANT {rights} ON *.* TO job@'%'",
            Token
        );
        await using var session = await lab.SessionAsync(lab.Primary);
        await using var manager = await lab.SessionAsync(lab.Primary);
        await using var root = await lab.Primary.OpenAsync(Token);
        var clients = new List<MySqlConnection>();
        for (var i = 0; i < 12; i++)
        {
            clients.Add(await ConnectAsync(lab.Topology.AppUser, lab.Topology.AppPassword));
        }
        clients.Add(await ConnectAsync("job", "job"));

        var ended = await session.KillClientConnectionsAsync(Token);

        // A closing connection of the test's own counts as a client for a moment.
        Assert.InRange(ended.Ended, 13, 16);
        // MySQL lets nobody without SYSTEM_USER end the connections of those who have it.
        if (flavor == Flavor.MySql)
        {
            Assert.Contains(ended.Left, left =>
                left.StartsWith("root from localhost: ", StringComparison.Ordinal)
                && left.Contains("SYSTEM_USER", StringComparison.Ordinal)
            );
        }
        else
        {
            Assert.Empty(ended.Left);
        }
        foreach (var client in clients)
        {
            await Assert.ThrowsAnyAsync<Exception>(() =>
                new MySqlCommand("SELECT 1", client).ExecuteScalarAsync(Token)
            );
        }
        await Lab.EventuallyAsync("none is left", async () =>
            (await session.KillClientConnectionsAsync(Token)).Ended == 0
        );

        Assert.True(await manager.TryLockAsync("still here", TimeSpan.Zero, Token));
        Assert.Equal(2, (await session.ProbeAsync(Token)).SemiSync.ConnectedReplicas);
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }

        async Task<MySqlConnection> ConnectAsync(string user, string password)
        {
            var connection = new MySqlConnection(
                $"Server={lab.Primary.Host};Port={lab.Primary.Port};User ID={user};Password={password};Pooling=false"
            );
            await connection.OpenAsync(Token);
            return connection;
        }
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_server_whose_clients_hold_all_connections_is_changed_over_the_one_that_we_keep(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(
            flavor,
            servers: 1,
            semiSync: false,
            settings: ["max-connections=12"]
        );
        await using var root = await lab.Primary.OpenAsync(Token);
        var clients = new List<MySqlConnection>();
        while (clients.Count < 20)
        {
            var client = new MySqlConnection(
                $"Server={lab.Primary.Host};Port={lab.Primary.Port};User ID={lab.Topology.AppUser};Password={lab.Topology.AppPassword};Pooling=false"
            );
            clients.Add(client);
            try
            {
                await client.OpenAsync(Token);
            }
            catch (MySqlException exception) when (exception.ErrorCode == MySqlErrorCode.ConnectionCountError)
            {
                break;
            }
        }

        Assert.InRange(clients.Count, 5, 19);
        // The one that was refused has the administrators' place until the server has closed it.
        await using var connected = new MySqlCommand("SHOW GLOBAL STATUS LIKE 'Threads_connected'", root);
        await Lab.EventuallyAsync("only root and the clients that got in are connected", async () =>
        {
            await using var row = await connected.ExecuteReaderAsync(Token);
            return await row.ReadAsync(Token) && int.Parse(row.GetString(1)) == clients.Count;
        });
        for (var i = 0; i < 3; i++)
        {
            await lab.ProbeAsync(lab.Primary);
            Assert.NotNull((await lab.Engine.PingAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token)).IsWritable);
        }

        for (var i = 0; i < 3; i++)
        {
            // The monitor and a recovery probe at the same time, and must take turns.
            await Task.WhenAll(lab.ProbeAsync(lab.Primary), lab.ProbeAsync(lab.Primary));
            await using (var session = await lab.SessionAsync(lab.Primary))
            {
                Assert.True(await session.TryLockAsync("ham4db", Lab.Second, Token));
                await session.SetReadOnlyAsync(readOnly: i % 2 == 0, Token);
                Assert.True((await lab.Engine.PingAsync(Lab.Key(lab.Primary), Lab.Second, Token)).IsAlive);
            }

            await Lab.EventuallyAsync("our place is free again", async () =>
                (await lab.Engine.ProbeAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token)).Succeeded
            );
        }

        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }
    }
}
