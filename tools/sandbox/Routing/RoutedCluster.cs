using System.Data.Common;
using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies.Routing;

/// <summary>Three servers whose commits wait for one replica, a router in front of them, and a manager process.</summary>
/// <param name="service">The command that runs <c>ham4db</c>.</param>
/// <param name="recipe">The router; see <see cref="RouterProgram"/>.</param>
/// <param name="cancellationToken">Gives up.</param>
public sealed class RoutedCluster(IReadOnlyList<string> service, string recipe, CancellationToken cancellationToken)
    : IAsyncDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = new Uri($"http://127.0.0.1:{FreePorts.Choose()}/api/") };
    private IAsyncDisposable? _topology;
    private Process? _manager;

    public RouterProgram Router { get; } = new(recipe);

    public ClusterAgents Agents { get; } = new();

    public IReadOnlyList<IDatabaseServer> Servers { get; private set; } = [];

    public WriterOptions Writing => IsPostgreSql ? WriterOptions.PostgreSql : new WriterOptions();

    public string ClusterPath => $"v2/clusters/{Servers[0].Host}:{Servers[0].Port}";

    private bool IsPostgreSql => _topology is PostgreSqlTopology;

    private string ConfigFile => Path.Combine(Router.Folder, "ham4db.conf.json");

    private string LogFile => Path.Combine(Router.Folder, "ham4db.log");

    /// <summary>Returns when the manager knows every server and the router leads to the primary.</summary>
    public async Task StartAsync(string engine, Action<JsonNode>? configure = null)
    {
        var settings = JsonNode.Parse(Router.Settings)!;
        settings["ListenAddress"] = _http.BaseAddress!.Authority;
        settings["DataFolder"] = Path.Combine(Router.Folder, "data");
        settings["RecoverMasterClusterFilters"] = new JsonArray("*");
        settings["RecoveryPeriodBlockSeconds"] = 0;
        settings["AgentToken"] = NodeAgent.Token;
        await StartServersAsync(engine, settings);
        configure?.Invoke(settings);
        await File.WriteAllTextAsync(ConfigFile, settings.ToJsonString(), cancellationToken);
        await StartManagerAsync();
        foreach (var server in Servers)
        {
            await UntilItAnswersAsync($"{(IsPostgreSql ? "postgresql/" : "")}discover/{server.Host}/{server.Port}");
            await UntilItAnswersAsync(
                $"v2/instances/{server.Host}:{server.Port}/{(server == Servers[0] ? "primary" : "replica")}"
            );
        }

        await Router.StartAsync(Servers, progress: null, cancellationToken);
        await UntilRoutedAsync(Router.Port, Servers[0]);
    }

    public async Task StartManagerAsync()
    {
        _manager = await CompanionProcess.StartAsync([.. service, "up", "--config", ConfigFile], LogFile);
        await UntilItAnswersAsync("v2/clusters");
    }

    /// <summary>Returns when every agent has registered and the cluster is healthy.</summary>
    public async Task StartAgentsAsync()
    {
        var manager = new Uri(_http.BaseAddress!, "/");
        await (
            _topology is PostgreSqlTopology nodes
                ? Agents.StartAsync(nodes, manager)
                : Agents.StartAsync((Topology)_topology!, manager)
        );
        await UntilAsync("the agents have registered", async () =>
            JsonNode.Parse(await GetAsync("v2/agents"))!.AsArray().Count == Servers.Count
        );
        await UntilAsync("the cluster is healthy", async () =>
            (await GetAsync(ClusterPath)).Contains("\"healthy\"", StringComparison.Ordinal)
        );
    }

    /// <summary>Runs a <c>ham4db</c> command whose argument is this cluster, and returns its output.</summary>
    /// <exception cref="TopologyException">The command failed.</exception>
    public Task<string> RunAsync(string command, params string[] options) =>
        Shell.RunAsync(
            service[0],
            [
                .. service.Skip(1),
                command,
                $"{Servers[0].Host}:{Servers[0].Port}",
                "--api",
                $"{_http.BaseAddress}",
                .. options,
            ],
            cancellationToken
        );

    /// <summary>The server to which the router sends writes.</summary>
    public async Task<IDatabaseServer> FindWriterAsync()
    {
        var port = await FindPortAsync(Router.Port);
        return Servers.Single(server => server.Port == port);
    }

    public void SignalManager(int signal) => ServerLauncher.Signal(_manager!, signal);

    public async Task StopManagerAsync(int signal)
    {
        if (_manager is not null)
        {
            SignalManager(signal);
            await _manager.WaitForExitAsync(CancellationToken.None);
            _manager.Dispose();
            _manager = null;
        }
    }

    public Task<string> GetAsync(string path) => _http.GetStringAsync(path, cancellationToken);

    /// <summary>Runs a switchover and returns the API's answer.</summary>
    public async Task<string> SwitchAsync(IDatabaseServer to, int budgetMilliseconds)
    {
        var request = new JsonObject
        {
            ["auto"] = true,
            ["to"] = $"{to.Host}:{to.Port}",
            ["budgetMilliseconds"] = budgetMilliseconds,
        };
        using var body = new StringContent(request.ToJsonString(), Encoding.UTF8, "application/json");
        using var answer = await _http.PostAsync(ClusterPath + "/takeover?wait=60", body, cancellationToken);
        return await answer.Content.ReadAsStringAsync(cancellationToken);
    }

    /// <summary>A connection through the router, not opened yet.</summary>
    public DbConnection Connect(int port)
    {
        var connection = Writing.Connection(RouterProgram.Host, port);
        connection.ConnectionString += IsPostgreSql
            ? $";Timeout=30;Database={(Router.IsPgBouncer ? "shop" : "postgres")}"
            : ";Connection Timeout=30";
        return connection;
    }

    public Application StartApplication() => new(() => Connect(Router.Port), Writing.Table);

    public Task UntilItCommitsAsync(Application application)
    {
        var goal = application.Commits + 50;
        return UntilAsync("the application commits", () => Task.FromResult(application.Commits >= goal));
    }

    /// <summary>Waits until new connections to a port of the router reach exactly these servers.</summary>
    public Task UntilRoutedAsync(int port, params IDatabaseServer[] servers) =>
        UntilAsync($"port {port} leads to {string.Join(", ", servers.Select(server => server.Port))}", async () =>
        {
            HashSet<int> reached = [];
            for (var i = 0; i < 2 * Servers.Count; i++)
            {
                reached.Add(await FindPortAsync(port));
            }

            return reached.SetEquals(servers.Select(server => server.Port));
        });

    /// <summary>The port of the server that a new connection reaches.</summary>
    private async Task<int> FindPortAsync(int port)
    {
        await using var connection = Connect(port);
        await connection.OpenAsync(cancellationToken);
        await using var command = connection.CreateCommand();
        command.CommandText = IsPostgreSql ? "SHOW port" : "SELECT @@port";
        return Convert.ToInt32(
            await command.ExecuteScalarAsync(cancellationToken),
            System.Globalization.CultureInfo.InvariantCulture
        );
    }

    public async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        var watch = Stopwatch.StartNew();
        var error = "";
        while (watch.Elapsed < TimeSpan.FromSeconds(60))
        {
            try
            {
                if (await condition())
                {
                    return;
                }
            }
            catch (Exception exception) when (exception is DbException or HttpRequestException)
            {
                error = exception.Message;
            }

            await Task.Delay(50, cancellationToken);
        }

        var log = await File.ReadAllLinesAsync(LogFile, cancellationToken);
        throw new TimeoutException($"This did not happen: {what}. {error}\n{string.Join('\n', log.TakeLast(15))}");
    }

    public async ValueTask DisposeAsync()
    {
        await StopManagerAsync(ServerLauncher.SignalKill);
        await Agents.DisposeAsync();
        await Router.DisposeAsync();
        if (_topology is not null)
        {
            await _topology.DisposeAsync();
        }

        _http.Dispose();
    }

    private Task UntilItAnswersAsync(string path) =>
        UntilAsync($"{path} answers", async () => (await GetAsync(path)).Length > 0);

    private async Task StartServersAsync(string engine, JsonNode settings)
    {
        if (engine == "postgresql")
        {
            var nodes = await PostgreSqlTopology.StartAsync(
                new() { Layout = TopologyLayout.ThreeNodes, SynchronousStandbyNames = "ANY 1 (*)" },
                cancellationToken
            );
            (_topology, Servers) = (nodes, nodes.Nodes);
            settings["PostgreSQLTopologyUser"] = PostgreSqlAccounts.ManagerUser;
            settings["PostgreSQLTopologyPassword"] = PostgreSqlAccounts.ManagerPassword;
            settings["PostgreSQLTopologySSLMode"] = "disable";
            return;
        }

        var servers = await Topology.StartAsync(
            new()
            {
                Layout = TopologyLayout.ThreeNodes,
                Flavor = Enum.Parse<ServerFlavor>(engine, ignoreCase: true),
                PerformanceSchema = engine == "mysql",
            },
            cancellationToken
        );
        (_topology, Servers) = (servers, servers.Servers);
        settings["MySQLTopologyUser"] = servers.ManagerUser;
        settings["MySQLTopologyPassword"] = servers.ManagerPassword;
        settings["MySQLReplicationUser"] = servers.ReplicationUser;
        settings["MySQLReplicationPassword"] = servers.ReplicationPassword;
    }
}
