using Ham4Db.Topologies;

namespace Ham4Db.Storage.Tests.Sql;

internal sealed class MySqlPair(Topology topology) : IStorePair
{
    private readonly bool _isMariaDb = topology.Primary.Flavor.IsMariaDb;

    public string Address =>
        $"mysql://store:{Uri.EscapeDataString(MySqlStoreServer.AccountPassword)}@{string.Join(',', topology.Servers.Reverse().Select(server => $"{server.Host}:{server.Port}"))}/ham4db_pair";

    public static async Task<IStorePair> StartAsync(ServerFlavor flavor)
    {
        var topology = await Topology.StartAsync(
            new TopologyOptions { Flavor = flavor, Layout = new([-1, 0]) },
            TestContext.Current.CancellationToken
        );
        await topology.Primary.ExecuteAsync(MySqlStoreServer.Account);
        return new MySqlPair(topology);
    }

    public Task AllowUnloggedWritesAsync() =>
        topology.Primary.ExecuteAsync(
            $"GRANT {(_isMariaDb ? "BINLOG ADMIN" : "SESSION_VARIABLES_ADMIN")} ON *.* TO store@'%'"
        );

    public async Task CatchUpAsync()
    {
        var (position, wait) = _isMariaDb
            ? ("gtid_binlog_pos", "MASTER_GTID_WAIT")
            : ("gtid_executed", "WAIT_FOR_EXECUTED_GTID_SET");
        var logged = await topology.Primary.QueryAsync<string>($"SELECT @@GLOBAL.{position}");
        Assert.Equal(0, await topology.Servers[1].QueryAsync<int>($"SELECT {wait}('{logged}', 20)"));
    }

    // The question has a connection of its own, and the server numbers its connections.
    public Task<long> CountLoginsAsync() => topology.Servers[1].QueryAsync<long>("SELECT CONNECTION_ID()");

    public void Kill() => topology.Primary.Kill();

    public void Hang() => topology.Primary.Hang();

    public void Resume() => topology.Primary.Resume();

    public Task RetireAsync() =>
        topology.Primary.ExecuteAsync(_isMariaDb ? "SET GLOBAL read_only=ON" : "SET GLOBAL super_read_only=ON");

    public async Task PromoteAsync()
    {
        var next = topology.Servers[1];
        await next.ExecuteAsync(
            _isMariaDb
                ? "STOP SLAVE; SET GLOBAL read_only=OFF"
                : "STOP REPLICA; SET GLOBAL super_read_only=OFF; SET GLOBAL read_only=OFF"
        );
    }

    public ValueTask DisposeAsync() => topology.DisposeAsync();
}
