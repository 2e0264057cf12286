using System.Diagnostics;
using Ham4Db.Managers.Tests.Protection;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Upgrade;

/// <summary>A cluster goes from the released programs to these, one process at a time, and fails over in between.</summary>
public sealed class RollingUpgradeTests : IAsyncDisposable
{
    private readonly Dictionary<PostgreSqlNode, Process> _agents = [];
    private PostgreSqlTopology? _topology;
    private WatchedCluster? _cluster;
    private int _rows;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IReadOnlyList<PostgreSqlNode> Nodes => _topology!.Nodes;

    private WatchedCluster Cluster => _cluster!;

    [Theory]
    [LongData("8da15655", true), LongData("8da15655", false)]
    [LongData("13bd719f", true), LongData("13bd719f", false)]
    public async Task Mixed_releases_fail_over_and_keep_their_history(string commit, bool isManagerFirst)
    {
        await StartAsync(new ReleasedPrograms(commit));
        var successor = $"{Nodes[1].Host}:{Nodes[1].Port}";
        await Cluster.Manager.RunAsync("switchover", successor, "--to", successor);
        await AssertWholeAsync(recoveries: 1);

        await (isManagerFirst ? UpgradeManagerAsync(recoveries: 1) : UpgradeAgentsAsync(recoveries: 1));
        Nodes[1].Kill();
        await AssertWholeAsync(recoveries: 2);

        await (isManagerFirst ? UpgradeAgentsAsync(recoveries: 2) : UpgradeManagerAsync(recoveries: 2));
        await Cluster.CheckUntilAsync();
        await Cluster.WaitAsync("the agents keep the term", () =>
            Task.FromResult(Nodes.All(node => File.Exists(Path.Combine(node.Folder, "agent", "term.json"))))
        );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _agents.Keys.ToList())
        {
            await KillAgentAsync(node);
        }

        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_topology?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private async Task StartAsync(ReleasedPrograms released)
    {
        await released.BuildAsync(Token);
        _topology = await PostgreSqlTopology.StartAsync(
            new() { Layout = new([-1, 0, 0]), SynchronousStandbyNames = "ANY 1 (n1, n2, n3)" },
            cancellationToken: Token
        );
        foreach (var node in Nodes)
        {
            await node.ExecuteAsync("ALTER SYSTEM SET fsync = on", Token);
            await node.ExecuteAsync("SELECT pg_reload_conf()", Token);
        }

        await Nodes[0].ExecuteAsync("CREATE TABLE orders (id int PRIMARY KEY)", Token);
        _cluster = new WatchedCluster(
            $"{Nodes[0].Host}:{Nodes[0].Port}",
            new()
            {
                ["PostgreSQLTopologyUser"] = PostgreSqlAccounts.ManagerUser,
                ["PostgreSQLTopologyPassword"] = PostgreSqlAccounts.ManagerPassword,
                ["PostgreSQLReplicationUser"] = PostgreSqlAccounts.ReplicationUser,
                ["PostgreSQLReplicationPassword"] = PostgreSqlAccounts.ReplicationPassword,
                ["RecoveryPeriodBlockSeconds"] = 1,
            }
        );
        await Cluster.Manager.StartAsync(released.Manager);
        foreach (var node in Nodes)
        {
            var settings = await NodeAgent.ConfigureAsync(_topology, node, Cluster.Manager.Address);
            _agents[node] = await CompanionProcess.StartAsync(
                ["dotnet", released.Agent, "--config", settings],
                Path.Combine(node.Folder, "released-agent.log")
            );
        }

        await AssertWholeAsync(recoveries: 0);
    }

    private async Task UpgradeManagerAsync(int recoveries)
    {
        Assert.Equal(0, await Cluster.Manager.StopAsync());
        var stoppedAt = TimeProvider.System.GetUtcNow();
        await Cluster.Manager.StartAsync();

        // The stored verdict is healthy too, but a manager replaces no unprotected primary that it has never reached.
        await Cluster.WaitAsync("the new manager probes", async () =>
            (await Cluster.FindAsync())?.GetProperty("probedAt").GetDateTimeOffset() > stoppedAt
        );
        await AssertWholeAsync(recoveries);
    }

    private async Task UpgradeAgentsAsync(int recoveries)
    {
        foreach (var node in Nodes)
        {
            await KillAgentAsync(node);
            _agents[node] = await AgentExecutable.StartWithUsAsync(
                Path.Combine(node.Folder, "agent.json"),
                Path.Combine(node.Folder, "agent.log")
            );
            await AssertWholeAsync(recoveries);
        }
    }

    private async Task KillAgentAsync(PostgreSqlNode node)
    {
        using var agent = _agents[node];
        _agents.Remove(node);
        agent.Kill();
        await agent.WaitForExitAsync(CancellationToken.None);
    }

    // Every row so far is on every server, and no upgrade has caused a recovery.
    private async Task AssertWholeAsync(int recoveries)
    {
        var since = TimeProvider.System.GetUtcNow();
        await Cluster.WaitAsync("all agents report", async () =>
            (await Cluster.Manager.TryGetAsync("api/v2/agents"))
                ?.EnumerateArray()
                .Count(agent => agent.GetProperty("seenAt").GetDateTimeOffset() > since) == Nodes.Count
        );
        await Cluster.WaitAsync($"{recoveries} recoveries", async () =>
            (await Cluster.Manager.TryGetAsync("api/v2/recoveries"))?.GetArrayLength() == recoveries
        );
        await Cluster.WaitAsync("a healthy cluster", async () =>
            (await Cluster.FindAsync())?.GetProperty("health").GetProperty("state").GetString() == "healthy"
        );

        var port = (await Cluster.FindAsync())!.Value.GetProperty("primary").GetProperty("port").GetInt32();
        _rows++;
        await Nodes.Single(node => node.Port == port).ExecuteAsync($"INSERT INTO orders VALUES ({_rows})", Token);
        foreach (var node in Nodes)
        {
            await Cluster.WaitAsync($"{node.Name} has every row", async () =>
                await node.QueryAsync<long>("SELECT count(*) FROM orders", Token) == _rows
            );
        }

        Assert.Equal(recoveries, (await Cluster.Manager.TryGetAsync("api/v2/recoveries"))?.GetArrayLength());
    }
}
