using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Storage.Tests.Sql;

internal sealed class PostgreSqlPair(PostgreSqlTopology topology) : IStorePair
{
    public string Address =>
        $"postgres://store:{Uri.EscapeDataString(MySqlStoreServer.AccountPassword)}@{string.Join(',', topology.Nodes.Reverse().Select(node => $"{node.Host}:{node.Port}"))}/ham4db_pair";

    public static async Task<PostgreSqlPair> StartAsync()
    {
        var topology = await PostgreSqlTopology.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new([-1, 0]), SynchronousStandbyNames = "n2" },
            TestContext.Current.CancellationToken
        );
        await topology.Primary.ExecuteAsync(PostgreSqlStoreServer.Account, TestContext.Current.CancellationToken);
        return new PostgreSqlPair(topology);
    }

    // PostgreSQL needs no privilege for an unlogged table.
    public Task AllowUnloggedWritesAsync() => Task.CompletedTask;

    // The standby is synchronous, and its promotion replays what it has.
    public Task CatchUpAsync() => Task.CompletedTask;

    public Task<long> CountLoginsAsync() =>
        topology
            .Nodes[1]
            .QueryAsync<long>(
                "SELECT sum(sessions)::bigint FROM pg_stat_database",
                TestContext.Current.CancellationToken
            );

    public void Kill() => topology.Primary.Kill();

    public void KillStandby() => topology.Nodes[1].Kill();

    public void Hang() => topology.Primary.Hang();

    public void Resume() => topology.Primary.Resume();

    public async Task RetireAsync()
    {
        await topology.Primary.ExecuteAsync(
            "ALTER SYSTEM SET default_transaction_read_only = on",
            TestContext.Current.CancellationToken
        );
        await topology.Primary.ExecuteAsync("SELECT pg_reload_conf()", TestContext.Current.CancellationToken);
    }

    public Task PromoteAsync() =>
        topology.Nodes[1].ExecuteAsync("SELECT pg_promote()", TestContext.Current.CancellationToken);

    public ValueTask DisposeAsync() => topology.DisposeAsync();
}
