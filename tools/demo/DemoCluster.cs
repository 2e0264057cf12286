using System.Diagnostics;
using Ham4Db.Cli.Commands;
using Ham4Db.Functions.Configuration;
using Ham4Db.Topologies;
using Ham4Db.Topologies.OpenGauss;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Cli.Demo;

/// <summary>Five servers of an engine that replicate from each other, and their agents.</summary>
internal sealed class DemoCluster : IAsyncDisposable
{
    // A primary, two standbys, and one below each of these.
    private static readonly TopologyLayout Layout = new([-1, 0, 0, 1, 2]);

    private readonly IAsyncDisposable _topology;
    private readonly AgentStart? _startAgent;
    private readonly List<IAsyncDisposable> _agents = [];

    private DemoCluster(
        DemoEngine engine,
        string name,
        string version,
        IAsyncDisposable topology,
        IReadOnlyList<IDatabaseServer> servers,
        AgentStart? startAgent
    )
    {
        (Engine, EngineName, Version, _topology, Servers) = (engine, name, version, topology, servers);
        _startAgent = startAgent;
    }

    private delegate Task<IAsyncDisposable> AgentStart(
        IDatabaseServer server,
        IReadOnlyList<Uri> managers,
        string token
    );

    public DemoEngine Engine { get; }

    /// <summary>For people.</summary>
    public string EngineName { get; }

    public string Version { get; }

    public IReadOnlyList<IDatabaseServer> Servers { get; }

    public IDatabaseServer Primary => Servers[0];

    /// <summary>The one server that the app is told of: a replica of a replica, so that all others must be found, upwards and downwards.</summary>
    public IDatabaseServer Seed => Servers[^1];

    /// <summary>The engine as paths of the API name it.</summary>
    public string ApiEngine =>
        Engine switch
        {
            DemoEngine.PostgreSql => "postgresql",
            DemoEngine.OpenGauss => "opengauss",
            _ => "mysql",
        };

    /// <summary>Its former primary is stopped when another takes over, and set back by the agent beside it; else somebody starts or wakes it.</summary>
    public bool ReturnsByItself => Engine == DemoEngine.OpenGauss;

    /// <summary>A server that somebody starts takes no writes before it is told to. PostgreSQL starts in the role that it had, and accepts some until it is fenced.</summary>
    public bool StartsReadOnly => Engine != DemoEngine.PostgreSql;

    public bool IsMySqlFamily => Engine is DemoEngine.MariaDb or DemoEngine.MySql;

    /// <summary>It has the setup of docs/protection.md, so the manager must report it as protected.</summary>
    public bool IsProtected => IsMySqlFamily && _startAgent is not null;

    /// <summary>How a client writes.</summary>
    public WriterOptions Writing => IsMySqlFamily ? new WriterOptions() : WriterOptions.PostgreSql;

    /// <summary>Makes the configuration one that can watch it.</summary>
    public Func<Ham4DbOptions, Ham4DbOptions> Configure { get; private init; } = options => options;

    /// <summary>Starts the servers.</summary>
    /// <exception cref="TopologyException">They cannot be had on this machine.</exception>
    public static async Task<DemoCluster> StartAsync(
        DemoEngine engine,
        IProgress<string> progress,
        CancellationToken cancellationToken
    ) =>
        engine switch
        {
            DemoEngine.PostgreSql => ForPostgreSql(
                await PostgreSqlTopology.StartAsync(
                    new()
                    {
                        Layout = Layout,
                        SynchronousStandbyNames = "ANY 1 (n2, n3)",
                        Progress = progress,
                    },
                    cancellationToken
                )
            ),
            DemoEngine.OpenGauss => ForOpenGauss(
                await OpenGaussTopology.StartAsync(
                    new()
                    {
                        Layout = Layout,
                        SynchronousStandbyNames = "ANY 1 (n2, n3)",
                        Progress = progress,
                    },
                    cancellationToken: cancellationToken
                )
            ),
            _ => ForMySql(
                engine,
                await Topology.StartAsync(
                    new()
                    {
                        Flavor = FlavorOf(engine),
                        ExtraSettings = ProtectedSettings.Of(FlavorOf(engine), TopologyLayout.FiveNodes),
                        Progress = progress,
                    },
                    cancellationToken
                )
            ),
        };

    /// <summary>Starts the agents, which look for the app or are looked for by it.</summary>
    public async Task StartAgentsAsync(IReadOnlyList<Uri> managers, string token, CancellationToken cancellationToken)
    {
        if (_startAgent is null)
        {
            return;
        }

        foreach (var server in Servers)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _agents.Add(await _startAgent(server, managers, token));
        }
    }

    public IDatabaseServer ServerAt(string host, int port) =>
        Servers.Single(server => server.Host == host && server.Port == port);

    public async ValueTask DisposeAsync()
    {
        foreach (var agent in _agents)
        {
            await agent.DisposeAsync();
        }

        await _topology.DisposeAsync();
    }

    private static ServerFlavor FlavorOf(DemoEngine engine) =>
        engine == DemoEngine.MySql ? ServerFlavor.MySql : ServerFlavor.MariaDb;

    private static DemoCluster ForMySql(DemoEngine engine, Topology topology) =>
        new(
            engine,
            engine == DemoEngine.MySql ? "MySQL" : "MariaDB",
            topology.Primary.Version.ToString(),
            topology,
            topology.Servers,
            AgentExecutable.IsInstalled
                ? (server, managers, token) => StartAgentAsync(topology, (DatabaseServer)server, managers, token)
                : null
        )
        {
            Configure = options =>
                options with
                {
                    MySQLTopologyUser = topology.ManagerUser,
                    MySQLTopologyPassword = topology.ManagerPassword,
                    MySQLReplicationUser = topology.ReplicationUser,
                    MySQLReplicationPassword = topology.ReplicationPassword,
                    AgentToken = NodeAgent.Token,
                    DataLossPolicyByCluster = new Dictionary<string, string>(StringComparer.Ordinal)
                    {
                        [DemoFleet.FilterOf(topology.Servers)] = "require",
                    },
                },
        };

    private static async Task<IAsyncDisposable> StartAgentAsync(
        Topology topology,
        DatabaseServer server,
        IReadOnlyList<Uri> managers,
        string token
    )
    {
        if (server == topology.Primary)
        {
            // The manager verifies that no application account can override read_only.
            await server.ExecuteAsync($"GRANT SELECT ON mysql.* TO {topology.ManagerUser}");
        }

        await ProtectedSettings.AllowVotingAsync(server);
        return await MySqlAgent.StartWithTokenAsync(server, [.. managers], token);
    }

    private static DemoCluster ForPostgreSql(PostgreSqlTopology topology) =>
        new(
            DemoEngine.PostgreSql,
            "PostgreSQL",
            $"{topology.Primary.MajorVersion}",
            topology,
            topology.Nodes,
            (server, managers, _) => LaunchAsync(server, node => NodeAgent.ConfigureAsync(topology, node, managers))
        )
        {
            Configure = options =>
                options with
                {
                    PostgreSQLTopologyUser = PostgreSqlAccounts.ManagerUser,
                    PostgreSQLTopologyPassword = PostgreSqlAccounts.ManagerPassword,
                    PostgreSQLReplicationUser = PostgreSqlAccounts.ReplicationUser,
                    PostgreSQLReplicationPassword = PostgreSqlAccounts.ReplicationPassword,
                    PostgreSQLTopologySSLMode = "disable",
                    AgentToken = NodeAgent.Token,
                },
        };

    private static DemoCluster ForOpenGauss(OpenGaussTopology topology)
    {
        var port = FreePorts.Choose(inARow: 2);
        return new(
            DemoEngine.OpenGauss,
            "openGauss (a stand-in on PostgreSQL)",
            $"{topology.Primary.MajorVersion}",
            topology,
            topology.Nodes,
            (server, _, _) => LaunchAsync(server, node => NodeAgent.ConfigureAsync(topology, node, port))
        )
        {
            // What the killed primary alone has was told to nobody.
            Configure = options =>
                options with
                {
                    AgentToken = NodeAgent.Token,
                    AgentPort = port,
                    OpenGaussRebuildOldPrimary = true,
                },
        };
    }

    private static async Task<IAsyncDisposable> LaunchAsync(
        IDatabaseServer server,
        Func<PostgreSqlNode, Task<string>> configure
    )
    {
        var node = (PostgreSqlNode)server;
        var log = Path.Combine(node.Folder, "agent.log");
        return new AgentProcess(await AgentExecutable.StartWithUsAsync(await configure(node), log));
    }

    private sealed class AgentProcess(Process process) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }
}
