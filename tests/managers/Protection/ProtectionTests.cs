using System.Diagnostics;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>An ordinary cluster of three servers becomes protected by following the remedies.</summary>
public sealed class ProtectionTests
{
    private static readonly TopologyLayout Three = new([-1, 0, 0]);

    public static bool RunsAll => RoutingTests.RunsAll;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [LongFact]
    public Task MariaDB_becomes_protected() => ProtectAsync(ServerFlavor.MariaDb, "master", "READ_ONLY ADMIN");

    [Fact(Skip = "Set HAM4DB_ALL_TESTS=1 to run it.", SkipUnless = nameof(RunsAll))]
    public Task MySQL_becomes_protected() => ProtectAsync(ServerFlavor.MySql, "source", "CONNECTION_ADMIN");

    [Fact]
    public async Task PostgreSQL_becomes_protected()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new() { Layout = Three, SynchronousStandbyNames = "ANY 1 (*)" },
            cancellationToken: Token
        );
        var primary = topology.Nodes[0];
        await primary.ExecuteAsync("CREATE ROLE dba LOGIN SUPERUSER; CREATE ROLE shop LOGIN IN ROLE dba", Token);
        await primary.ExecuteAsync("ALTER ROLE shop SET synchronous_commit = remote_write", Token);
        await using var cluster = new WatchedCluster(
            $"{primary.Host}:{primary.Port}",
            new()
            {
                ["PostgreSQLTopologyUser"] = PostgreSqlAccounts.ManagerUser,
                ["PostgreSQLTopologyPassword"] = PostgreSqlAccounts.ManagerPassword,
                ["PostgreSQLReplicationUser"] = PostgreSqlAccounts.ReplicationUser,
                ["PostgreSQLReplicationPassword"] = PostgreSqlAccounts.ReplicationPassword,
            }
        );
        await cluster.Manager.StartAsync();
        List<Process> agents = [];
        try
        {
            foreach (var node in topology.Nodes)
            {
                await NodeAgent.ConfigureAsync(topology, node, cluster.Manager.Address);
                var (settings, log) = (Path.Combine(node.Folder, "agent.json"), Path.Combine(node.Folder, "agent.log"));
                agents.Add(await AgentExecutable.StartWithUsAsync(settings, log));
            }

            var lacks = await cluster.CheckUntilAsync(
                "foreign-acknowledger",
                "weak-wait-point",
                "weak-durability",
                "privileged-accounts"
            );
            Assert.Contains("read-only mode: 'shop'.", lacks, StringComparison.Ordinal);

            await primary.ExecuteAsync("REVOKE dba FROM shop; ALTER ROLE shop RESET synchronous_commit", Token);
            await primary.ExecuteAsync("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (n1, n2, n3)'", Token);
            foreach (var node in topology.Nodes)
            {
                await node.ExecuteAsync("ALTER SYSTEM SET fsync = on", Token);
                await node.ExecuteAsync("SELECT pg_reload_conf()", Token);
            }

            await AssertProtectedAsync(cluster);
            await new OutrunReplica(cluster).RunAsync(primary, topology.Nodes[2]);
            await AssertStaysProtectedAsync(cluster, topology.Nodes[1]);

            // Discovery cannot find a former primary that is down, so the new store needs the agents' term for it.
            var former = topology.Nodes[1];
            agents[1].Kill();
            former.Kill();
            await cluster.WaitAsync("a failover", async () =>
                (await cluster.Manager.TryGetAsync("api/v2/recoveries"))
                    ?.EnumerateArray()
                    .Count(recovery => recovery.GetProperty("status").GetString() == "succeeded") == 2
            );
            await cluster.LoseStoreAsync();
            agents.Add(
                await AgentExecutable.StartWithUsAsync(
                    Path.Combine(former.Folder, "agent.json"),
                    Path.Combine(former.Folder, "agent.log")
                )
            );
            await cluster.CheckUntilAsync();
        }
        finally
        {
            foreach (var agent in agents)
            {
                agent.Kill();
                await agent.WaitForExitAsync(CancellationToken.None);
                agent.Dispose();
            }
        }
    }

    private static async Task ProtectAsync(ServerFlavor flavor, string source, string privilege)
    {
        // Probes read these only once a minute.
        IReadOnlyList<string> durable = ["sync-binlog=1", "innodb-flush-log-at-trx-commit=1"];
        IReadOnlyList<string> serverSettings =
            flavor == ServerFlavor.MySql ? [.. durable, "plugin-load-add=mysql_clone.so"] : durable;
        await using var topology = await Topology.StartAsync(
            new()
            {
                Flavor = flavor,
                Layout = Three,
                ExtraSettings = Enumerable.Range(0, 3).ToDictionary(server => server, _ => serverSettings),
            },
            Token
        );
        var (primary, second, third) = (topology.Servers[0], topology.Servers[1], topology.Servers[2]);
        var address = $"{primary.Host}:{primary.Port}";
        await primary.ExecuteAsync(
            $"CREATE USER dba, shop; CREATE ROLE writer; GRANT {privilege} ON *.* TO dba, shop, writer",
            Token
        );
        await third.AddSettingsAsync(["read-only=OFF", "loose-super-read-only=OFF"], Token);
        await using var cluster = new WatchedCluster(
            address,
            new()
            {
                ["MySQLTopologyUser"] = topology.ManagerUser,
                ["MySQLTopologyPassword"] = topology.ManagerPassword,
                ["MySQLReplicationUser"] = topology.ReplicationUser,
                ["MySQLReplicationPassword"] = topology.ReplicationPassword,
                ["DiscoverySeeds"] = new[] { address },
            }
        );
        var manager = cluster.Manager;
        await manager.StartAsync();

        // The commands would throw if a lack changed their exit code.
        await cluster.WatchUntilAsync("no-agent", "wait-times-out", "start-unknown");
        Assert.Contains("Protected: 0 of 1 cluster", await manager.RunAsync("status"), StringComparison.Ordinal);
        Assert.Contains(
            $"rpl_semi_sync_{source}_timeout=4294967295",
            await manager.RunAsync("check"),
            StringComparison.Ordinal
        );
        Assert.Equal("0", await cluster.ReadGaugeAsync());

        foreach (var server in topology.Servers)
        {
            await server.ExecuteAsync($"SET GLOBAL rpl_semi_sync_{source}_timeout=4294967295", Token);
            await server.AddSettingsAsync([$"loose-rpl-semi-sync-{source}-timeout=4294967295"], Token);
        }

        await using var firstAgent = await MySqlAgent.StartAsync(primary, manager.Address);
        await using var secondAgent = await MySqlAgent.StartAsync(second, manager.Address);
        await using var thirdAgent = await MySqlAgent.StartAsync(third, manager.Address);
        await cluster.CheckUntilAsync("starts-writable", "accounts-unknown");

        await third.AddSettingsAsync(["read-only=ON"], Token);
        await primary.ExecuteAsync($"GRANT SELECT ON mysql.* TO {topology.ManagerUser}", Token);
        var lacks = await cluster.CheckUntilAsync("privileged-accounts");
        Assert.Contains("read-only mode: 'shop', 'writer'.", lacks, StringComparison.Ordinal);

        await primary.ExecuteAsync($"REVOKE {privilege} ON *.* FROM shop, writer", Token);
        await cluster.WaitAsync("the advice on the agents' privileges", async () =>
            (await cluster.CheckUntilAsync("no-elections")).Contains("WITH GRANT OPTION", StringComparison.Ordinal)
        );
        await Task.WhenAll(topology.Servers.Select(ProtectedSettings.AllowVotingAsync));
        await AssertProtectedAsync(cluster);
        await new OutrunReplica(cluster).RunAsync(primary, second);
        await new AbandonedSwitchover(cluster, primary, second).RunOnMySqlAsync();
        await AssertStaysProtectedAsync(cluster, second);

        // The address and the port stay right, and self-fencing would stop another server.
        var file = Path.Combine(third.Folder, "agent.json");
        var settings = await File.ReadAllTextAsync(file, Token);
        var wrong = settings.Replace($"{third.Folder}/data", $"{second.Folder}/data", StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, wrong, Token);
        await thirdAgent.RestartAsync();
        await cluster.CheckUntilAsync("agent-unproven", "start-unknown");

        if (flavor.IsMariaDb)
        {
            await third.AddSettingsAsync(["init-rpl-role=SLAVE"], Token);
            await third.StopAsync(cancellationToken: Token);
            await third.RestartAsync(cancellationToken: Token);
            await cluster.WaitAsync("the lack", async () =>
                $"{await manager.TryGetAsync($"api/v2/clusters/{address}")}".Contains(
                    "With init_rpl_role=SLAVE",
                    StringComparison.Ordinal
                )
            );
        }
    }

    private static async Task AssertStaysProtectedAsync(WatchedCluster cluster, IDatabaseServer successor)
    {
        var address = $"{successor.Host}:{successor.Port}";
        await cluster.Manager.RunAsync("switchover", address, "--to", address);
        await cluster.CheckUntilAsync();
        var switchover = (await cluster.Manager.TryGetAsync("api/v2/recoveries"))!
            .Value[0]
            .GetProperty("uid")
            .GetString();

        // Only the agents can tell the new store about that switchover.
        await cluster.LoseStoreAsync();
        await cluster.WaitAsync("the term of the agents", async () =>
            await cluster.Manager.TryGetAsync($"api/v2/recoveries/{switchover}") is not null
        );
        await cluster.CheckUntilAsync();
        Assert.Contains($"{address} is the primary", await cluster.Manager.RunAsync("audit"), StringComparison.Ordinal);
    }

    private static async Task AssertProtectedAsync(WatchedCluster cluster)
    {
        await cluster.CheckUntilAsync();
        await cluster.WatchUntilAsync();
        Assert.Contains(
            "Protected: 1 of 1 cluster",
            await cluster.Manager.RunAsync("status"),
            StringComparison.Ordinal
        );
        Assert.Equal("1", await cluster.ReadGaugeAsync());
    }
}
