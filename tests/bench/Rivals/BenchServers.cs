using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Bench.Rivals;

/// <summary>Which servers a benchmark starts.</summary>
/// <param name="Engine">mariadb, mysql or postgresql.</param>
/// <param name="IsProtected">Three servers with the settings of a protected cluster, instead of five.</param>
/// <param name="HasNetwork">Each server has a network namespace, so that it can be cut off.</param>
internal sealed record BenchSetup(string Engine, bool IsProtected = false, bool HasNetwork = false)
{
    public TopologyLayout Layout => IsProtected ? TopologyLayout.ThreeNodes : TopologyLayout.FiveNodes;
}

/// <summary>Servers of one engine whose commits wait for one replica. The first is the primary.</summary>
/// <param name="Owner">Stops them.</param>
/// <param name="All">They.</param>
/// <param name="Writer">How a client writes there.</param>
/// <param name="Settings">What a manager needs to know.</param>
internal sealed record BenchServers(
    IAsyncDisposable Owner,
    IReadOnlyList<IDatabaseServer> All,
    WriterOptions Writer,
    Dictionary<string, object> Settings
) : IAsyncDisposable
{
    public IDatabaseServer Primary => All[0];

    public bool IsProtected { get; private init; }

    public PrivateNetwork? Network { get; private init; }

    public ClusterAgents Agents { get; } = new();

    /// <summary>The address at which the servers' hosts reach a manager.</summary>
    public string ManagerHost => Network?.Links.HostAddress ?? "127.0.0.1";

    /// <summary>What stands before a path of the API to name the engine.</summary>
    public string PathPrefix => Owner is PostgreSqlTopology ? "postgresql/" : "";

    public static async Task<BenchServers> StartAsync(BenchSetup setup)
    {
        var network = setup.HasNetwork
            ? await PrivateNetwork.CreateAsync(setup.Layout.SourceOf.Count, CancellationToken.None)
            : null;
        var servers =
            setup.Engine == "postgresql"
                ? await StartPostgreSqlAsync(setup, network)
                : await StartMySqlAsync(setup, network);
        return servers with { IsProtected = setup.IsProtected, Network = network };
    }

    public async Task StartAgentsAsync(Uri[] managers)
    {
        if (Owner is PostgreSqlTopology nodes)
        {
            await Agents.StartAsync(nodes, managers);
            return;
        }

        // The manager verifies that no application account can override read_only.
        var topology = (Topology)Owner;
        await topology.Primary.ExecuteAsync($"GRANT SELECT ON mysql.* TO {topology.ManagerUser}");
        await Task.WhenAll(topology.Servers.Select(ProtectedSettings.AllowVotingAsync));
        await Agents.StartAsync(topology, managers);
    }

    public async ValueTask DisposeAsync()
    {
        await Agents.DisposeAsync();
        await Owner.DisposeAsync();
        if (Network is not null)
        {
            await Network.DisposeAsync();
        }
    }

    private static async Task<BenchServers> StartPostgreSqlAsync(BenchSetup setup, PrivateNetwork? network)
    {
        var nodes = await PostgreSqlTopology.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Layout = setup.Layout,
                SynchronousStandbyNames = setup.IsProtected ? "ANY 1 (n1, n2, n3)" : "ANY 1 (*)",
                ExtraSettings = setup.IsProtected ? ["fsync = on"] : [],
                Hosts = network?.Hosts,
            }
        );
        return new(
            nodes,
            nodes.Nodes,
            WriterOptions.PostgreSql,
            new()
            {
                ["PostgreSQLTopologyUser"] = PostgreSqlAccounts.ManagerUser,
                ["PostgreSQLTopologyPassword"] = PostgreSqlAccounts.ManagerPassword,
                ["PostgreSQLReplicationUser"] = PostgreSqlAccounts.ReplicationUser,
                ["PostgreSQLReplicationPassword"] = PostgreSqlAccounts.ReplicationPassword,
                ["PostgreSQLTopologySSLMode"] = "disable",
            }
        );
    }

    private static async Task<BenchServers> StartMySqlAsync(BenchSetup setup, PrivateNetwork? network)
    {
        var flavor = Enum.Parse<ServerFlavor>(setup.Engine, ignoreCase: true);
        var servers = await Topology.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = setup.Layout,
                PerformanceSchema = setup.Engine == "mysql",
                ExtraSettings = setup.IsProtected ? ProtectedSettings.Of(flavor, setup.Layout) : [],
                Hosts = network?.Hosts,
            }
        );
        return new(
            servers,
            servers.Servers,
            new WriterOptions(),
            new()
            {
                ["MySQLTopologyUser"] = servers.ManagerUser,
                ["MySQLTopologyPassword"] = servers.ManagerPassword,
                ["ReplicationCredentialsQuery"] =
                    $"SELECT '{servers.ReplicationUser}', '{servers.ReplicationPassword}'",
            }
        );
    }
}
