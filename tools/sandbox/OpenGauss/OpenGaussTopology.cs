using Ham4Db.Topologies.PostgreSql;
using Npgsql;

namespace Ham4Db.Topologies.OpenGauss;

/// <summary>
/// A stand-in for an openGauss cluster: real PostgreSQL servers that stream from each other, with programs named gs_ctl, gs_om, cm_ctl, gs_guc
/// and gsql that answer in openGauss's formats from live data and carry out what they are told. Nodes below another standby are cascade standbys.
/// <see cref="StartRealAsync"/> gives the same with real servers.
/// </summary>
public sealed class OpenGaussTopology : IAsyncDisposable
{
    /// <summary>The database's account with openGauss's functions, those that PostgreSQL has under the same name among them.</summary>
    public const string ManagerUser = "omm";

    private readonly IAsyncDisposable _servers;
    private readonly string _folder;
    private readonly List<ReplicationPort> _ports = [];

    private OpenGaussTopology(IAsyncDisposable servers, string folder, IReadOnlyList<PostgreSqlNode> nodes) =>
        (_servers, _folder, Nodes) = (servers, folder, nodes);

    /// <summary>The installation of openGauss that <c>HAM4DB_OPENGAUSS</c> names; null for none.</summary>
    public static string? Installation =>
        Environment.GetEnvironmentVariable("HAM4DB_OPENGAUSS") is { Length: > 0 } home ? Path.GetFullPath(home) : null;

    /// <summary>Its servers are openGauss's own.</summary>
    public bool IsReal => _servers is RealCluster;

    /// <summary>Whom agents log in as. openGauss trusts its initial user only, and only from the system's account of that name.</summary>
    public string AgentUser => IsReal ? Environment.UserName : ManagerUser;

    /// <summary>How a client writes to it.</summary>
    public WriterOptions Writer =>
        IsReal
            ? WriterOptions.PostgreSql with
            {
                Connection = (host, port) => new NpgsqlConnection(RealNode.ConnectionStringFor(host, port)),
            }
            : WriterOptions.PostgreSql;

    public IReadOnlyList<PostgreSqlNode> Nodes { get; }

    public PostgreSqlNode Primary => Nodes[0];

    /// <summary>Where openGauss's programs are: an agent's BinFolder.</summary>
    public string ProgramFolder => Path.Combine(_folder, "og");

    /// <summary>The file in which each change that gs_ctl made to a node is a line; there from the first one on.</summary>
    public string Calls(int node) => Path.Combine(Nodes[node].Folder, "calls");

    /// <param name="options">As for PostgreSQL; addresses are separate, as openGauss tells nodes apart by them.</param>
    /// <param name="hasManager">There is a cm_ctl that says openGauss's own manager looks after the cluster.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TopologyException">It cannot be had on this machine.</exception>
    public static async Task<OpenGaussTopology> StartAsync(
        PostgreSqlTopologyOptions options,
        bool hasManager = false,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        var servers = await PostgreSqlTopology.StartAsync(options with { SeparateAddresses = true }, cancellationToken);
        var topology = new OpenGaussTopology(servers, servers.Folder, servers.Nodes);
        try
        {
            await topology.DescribeNodesAsync(options.Layout, cancellationToken);
            await topology.WriteProgramsAsync(program => hasManager || program != "cm_ctl", cancellationToken);
            topology.CallItself("openGauss-lite 6.0.2");
            await topology.CreateFunctionsAsync(cancellationToken);
            await topology.LetStandbysChooseAsync(cancellationToken);
            return topology;
        }
        catch
        {
            await topology.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts real servers of an installation.</summary>
    /// <exception cref="TopologyException">They do not start.</exception>
    public static async Task<OpenGaussTopology> StartRealAsync(
        string installation,
        PostgreSqlTopologyOptions options,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        if (!File.Exists(Path.Combine(installation, "bin/gaussdb")))
        {
            throw new TopologyException($"{installation} is no installation of openGauss: it has no bin/gaussdb.");
        }
        var servers = new RealCluster(
            installation,
            await PostgreSqlInstallation.AccountAsync(cancellationToken),
            options
        );
        var topology = new OpenGaussTopology(servers, servers.Folder, servers.Nodes);
        try
        {
            await topology.WriteProgramsAsync(program => program == "faults.sh", cancellationToken);
            await servers.StartAsync(cancellationToken);
            return topology;
        }
        catch
        {
            await topology.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs one of openGauss's programs, as a person would.</summary>
    /// <exception cref="TopologyException">It failed.</exception>
    public Task<string> RunAsync(string program, params string[] arguments) =>
        Shell.RunAsync(Path.Combine(ProgramFolder, program), arguments, CancellationToken.None);

    /// <summary>Its programs tell this edition and release.</summary>
    public void CallItself(string release) => File.WriteAllText(Path.Combine(ProgramFolder, "release"), release);

    /// <summary>While they are held, failovers begin and do not get on.</summary>
    public void HoldFailovers(bool hold)
    {
        var file = Path.Combine(_folder, "hold-failover");
        if (hold)
        {
            File.WriteAllText(file, "");
        }
        else
        {
            File.Delete(file);
        }
    }

    /// <summary>The nodes that were told to take over by a failover.</summary>
    public IReadOnlyList<int> ToldToFailOver() =>
        [
            .. Enumerable
                .Range(0, Nodes.Count)
                .Where(node =>
                    File.Exists(Calls(node))
                    && File.ReadAllText(Calls(node)).Contains("failover", StringComparison.Ordinal)
                ),
        ];

    /// <summary>The node says this of itself, whatever its state is: for states that PostgreSQL cannot reach.</summary>
    /// <param name="node">Whose.</param>
    /// <param name="state">Such as <c>Need repair</c>; null: the true one again.</param>
    /// <param name="detail">Such as <c>WAL segment removed</c>.</param>
    public static void Inject(PostgreSqlNode node, string? state, string detail = "Normal")
    {
        ArgumentNullException.ThrowIfNull(node);
        var file = Path.Combine(node.Folder, "inject");
        if (state is null)
        {
            File.Delete(file);
        }
        else
        {
            File.WriteAllText(file, $"{state}|{detail}\n");
        }
    }

    /// <summary>Whichever node is told first to take over by a failover cannot, then and ever.</summary>
    /// <returns>The file that holds that node's name from then on.</returns>
    public string FailFirstFailover()
    {
        var file = Path.Combine(_folder, "fail-first");
        File.WriteAllText(file, "");
        return file;
    }

    /// <summary>Its next builds stand still for a time after they have begun.</summary>
    public static void SlowBuild(PostgreSqlNode node, int? seconds)
    {
        ArgumentNullException.ThrowIfNull(node);
        var file = Path.Combine(node.Folder, "slow-build");
        if (seconds is null)
        {
            File.Delete(file);
        }
        else
        {
            File.WriteAllText(file, $"{seconds}\n");
        }
    }

    /// <summary>A node of the stand-in refuses prohibit_connection for this long after the first request.</summary>
    public static void DelayLock(PostgreSqlNode node, int seconds)
    {
        ArgumentNullException.ThrowIfNull(node);
        File.WriteAllText(Path.Combine(node.Folder, "lock-delay"), $"{seconds}");
    }

    /// <summary>Restarts every server with <c>sync_config_strategy = none_node</c>. A stand-in also gets terms and keys.</summary>
    /// <exception cref="TopologyException">A server does not start.</exception>
    public async Task PrepareForElectionsAsync(string synchronousStandbyNames, CancellationToken cancellationToken)
    {
        await (IsReal ? Task.CompletedTask : TeachTermsAsync(cancellationToken));

        // The primary goes first, so that its standbys receive its last checkpoint.
        foreach (var node in Nodes)
        {
            await RunAsync("gs_ctl", "stop", "-D", node.DataFolder, "-m", "fast");
        }

        foreach (var node in Nodes)
        {
            await (IsReal ? Task.CompletedTask : TranslateAsync(node, cancellationToken));
            await RunAsync("gs_guc", "set", "-D", node.DataFolder, "-c", "sync_config_strategy='none_node'");
            var names = $"synchronous_standby_names='{synchronousStandbyNames}'";
            await RunAsync("gs_guc", "set", "-D", node.DataFolder, "-c", names);
            await RunAsync("gs_ctl", "start", "-D", node.DataFolder, "-M", node == Primary ? "primary" : "standby");
        }
    }

    public ValueTask DisposeAsync()
    {
        _ports.ForEach(port => port.Dispose());
        return _servers.DisposeAsync();
    }

    private static async Task<string> ReadResourceAsync(string name, CancellationToken cancellationToken)
    {
        await using var stream = typeof(OpenGaussTopology).Assembly.GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        return await reader.ReadToEndAsync(cancellationToken);
    }

    private async Task TeachTermsAsync(CancellationToken cancellationToken)
    {
        var accounts = Nodes.Select(node =>
            $"CREATE ROLE {node.Name} LOGIN REPLICATION PASSWORD '{PostgreSqlAccounts.ReplicationPassword}';"
        );
        var script = await ReadResourceAsync("terms.sql", cancellationToken);
        await Primary.ExecuteAsync(string.Concat(accounts.Append(script)), cancellationToken);
    }

    private async Task TranslateAsync(PostgreSqlNode node, CancellationToken cancellationToken)
    {
        var port = new ReplicationPort(node);
        _ports.Add(port);
        var facts = Path.Combine(node.Folder, "node.env");
        var text = await File.ReadAllTextAsync(facts, cancellationToken);
        text = text.Replace($"ha_port={node.Port}", $"ha_port={port.Port}", StringComparison.Ordinal);
        await File.WriteAllTextAsync(facts, $"{text}link_user={node.Name}\n", cancellationToken);

        // These settings would override the translated ones.
        await File.WriteAllTextAsync(Path.Combine(node.DataFolder, "postgresql.auto.conf"), "", cancellationToken);
        await RunAsync("translate", node.Folder);
    }

    private async Task LetStandbysChooseAsync(CancellationToken cancellationToken)
    {
        const string Streams =
            "SELECT NOT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming' AND conninfo ~ 'target_session_attrs=(primary|standby)')";
        await RunAsync("seek", [.. Nodes.Select(node => node.Folder)]);
        foreach (var node in Nodes)
        {
            while (!await node.QueryAsync<bool>(Streams, cancellationToken))
            {
                await Task.Delay(10, cancellationToken);
            }
        }
    }

    private async Task CreateFunctionsAsync(CancellationToken cancellationToken)
    {
        await Primary.ExecuteAsync(await ReadResourceAsync("openGauss.sql", cancellationToken), cancellationToken);
        // An agent that comes too early is refused, and stays away for a while.
        foreach (var node in Nodes)
        {
            while (!await node.QueryAsync<bool>("SELECT to_regrole('omm') IS NOT NULL", cancellationToken))
            {
                await Task.Delay(10, cancellationToken);
            }
        }
    }

    private async Task DescribeNodesAsync(TopologyLayout layout, CancellationToken cancellationToken)
    {
        for (var i = 0; i < Nodes.Count; i++)
        {
            var cascade = layout.SourceOf[i] > 0;
            await File.WriteAllTextAsync(
                Path.Combine(Nodes[i].Folder, "node.env"),
                $"""
                name={Nodes[i].Name}
                host={Nodes[i].Host}
                port={Nodes[i].Port}
                ha_port={Nodes[i].Port}
                id={6001 + i}
                configured={(
                    i == 0 ? 'P'
                    : cascade ? 'C'
                    : 'S'
                )}
                cascade={(cascade ? 1 : 0)}
                started_as={(cascade ? "cascade_standby" : "standby")}
                replication_user={PostgreSqlAccounts.ReplicationUser}
                link_user={PostgreSqlAccounts.ReplicationUser}
                replication_password={PostgreSqlAccounts.ReplicationPassword}
                manager_password={PostgreSqlAccounts.ManagerPassword}

                """,
                cancellationToken
            );
        }
    }

    private async Task WriteProgramsAsync(Func<string, bool> isWanted, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(ProgramFolder);
        var assembly = typeof(OpenGaussTopology).Assembly;
        foreach (
            var resource in assembly
                .GetManifestResourceNames()
                .Where(name => name.StartsWith("openGauss/", StringComparison.Ordinal))
        )
        {
            var program = Path.GetFileName(resource);
            if (!isWanted(program))
            {
                continue;
            }
            var path = Path.Combine(ProgramFolder, program);
            await using (var file = File.Create(path))
            await using (var source = assembly.GetManifestResourceStream(resource)!)
            {
                await source.CopyToAsync(file, cancellationToken);
            }
            File.SetUnixFileMode(path, (UnixFileMode)0b111_101_101);
        }
    }
}
