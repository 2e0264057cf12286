using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.MySql;
using Ham4Db.Topologies;

namespace Ham4Db.Agent.Tests.Real;

public sealed class HungServerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData(ServerFlavor.MariaDb), InlineData(ServerFlavor.MySql)]
    public async Task A_poll_fails_while_the_server_hangs_and_succeeds_afterward(ServerFlavor flavor)
    {
        await using var topology = await Topology.StartAsync(
            new()
            {
                Flavor = flavor,
                Layout = new([-1]),
                SemiSync = false,
            },
            Token
        );
        var options = new DatabaseOptions
        {
            ManagerUser = topology.ManagerUser,
            QueryTimeout = TimeSpan.FromSeconds(2),
            MySql = new()
            {
                Socket = topology.Primary.SocketPath,
                Password = topology.ManagerPassword,
                IsMariaDb = flavor == ServerFlavor.MariaDb,
            },
        };
        var server = new MySqlServer(options, new(), TimeProvider.System);
        await server.PollAsync("SELECT 1", Token);

        topology.Primary.Hang();
        await Assert.ThrowsAsync<ActionFailedException>(() =>
            server.PollAsync("SELECT 2", Token).WaitAsync(TimeSpan.FromSeconds(30), Token)
        );
        topology.Primary.Resume();

        Assert.Equal("3", (await server.PollAsync("SELECT 3", Token))[0][0]);
    }
}
