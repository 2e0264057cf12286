using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using MySqlConnector;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>Servers of MariaDB or MySQL.</summary>
internal sealed class MySqlLabFleet : LabFleet
{
    private const int DiskMegabytes = 64;
    private const string JobTable = "jobs";
    private readonly Topology _topology;
    private readonly SmallDisk? _disk;
    private readonly List<MySqlConnection> _sessions = [];
    private readonly List<MySqlAgent> _agents = [];
    private readonly bool _hasAgents;

    private MySqlLabFleet(Topology topology, SmallDisk? disk, Settings settings)
    {
        (_topology, _disk) = (topology, disk);
        _hasAgents = settings.HasAgents;
        Compared = settings.HasJob ? [.. Tables, JobTable] : Tables;
        Servers = [.. topology.Servers.Select((server, index) => new MySqlLabServer(index, server))];
    }

    public override IReadOnlyList<LabServer> Servers { get; }

    public override IEnumerable<string> Seeds => [Servers[^1].Address];

    public override SmallDisk? LogDisk => _disk;

    public override IReadOnlyList<string> Compared { get; }

    public override string Schema => _topology.DemoSchema + ".";

    public override IReadOnlyDictionary<string, object> ManagerOptions =>
        new Dictionary<string, object>
        {
            ["MySQLTopologyUser"] = _topology.ManagerUser,
            ["MySQLTopologyPassword"] = _topology.ManagerPassword,
            ["MySQLReplicationUser"] = _topology.ReplicationUser,
            ["MySQLReplicationPassword"] = _topology.ReplicationPassword,
            ["AutoPseudoGTID"] = !_topology.Options.UseGtid,
            ["AgentToken"] = NodeAgent.Token,
            ["AgentAllowPlaintext"] = true,
        };

    public static new async Task<MySqlLabFleet> StartAsync(Round round, IReadOnlyList<NetworkHost> hosts)
    {
        var disk = round.Faults.Any(fault => fault.Kind == FaultKind.FullDisk)
            ? await SmallDisk.CreateAsync(DiskMegabytes)
            : null;
        try
        {
            return new MySqlLabFleet(
                await Topology.StartAsync(MySqlLabSettings.Of(round, hosts, disk?.Folder)),
                disk,
                round.Settings
            );
        }
        catch
        {
            if (disk is not null)
            {
                await disk.DisposeAsync();
            }
            throw;
        }
    }

    /// <summary>Points one server at another with SQL.</summary>
    public Task FollowAsync(LabServer replica, LabServer source) =>
        ((MySqlLabServer)replica).FollowAsync(source, _topology.ReplicationUser, _topology.ReplicationPassword);

    public override async Task StartAgentsAsync(IReadOnlyList<Uri> managers)
    {
        foreach (var server in _hasAgents ? _topology.Servers : [])
        {
            _agents.Add(await MySqlAgent.StartAsync(server, [.. managers]));
        }
    }

    public override void KillAgent(LabServer server) => _agents[server.Index].Kill();

    public override Task RestartAgentAsync(LabServer server) => _agents[server.Index].RestartAsync();

    public override async ValueTask DisposeAsync()
    {
        foreach (var agent in _agents)
        {
            await agent.DisposeAsync();
        }
        foreach (var session in _sessions)
        {
            await session.DisposeAsync();
        }
        await _topology.DisposeAsync();
        if (_disk is not null)
        {
            await _disk.DisposeAsync();
        }
    }

    protected override async Task PrepareAsync(Round round)
    {
        var primary = _topology.Primary;
        if (round.IsProtected)
        {
            await primary.ExecuteAsync($"GRANT SELECT ON mysql.* TO {_topology.ManagerUser}");
            await Task.WhenAll(_topology.Servers.Select(ProtectedSettings.AllowVotingAsync));
            var definers = round.Engine == LabEngine.MariaDb ? "SET USER" : "SET_ANY_DEFINER, SYSTEM_USER";
            await primary.ExecuteAsync($"GRANT EVENT, {definers} ON *.* TO {_topology.ManagerUser}");
        }

        await primary.ExecuteAsync($"CREATE TABLE {Schema}{BulkTable} (id BIGINT PRIMARY KEY, filler TEXT NOT NULL)");
        // The one that everybody gets comes last, so that who has it has all that he is to have.
        foreach (var table in Tables.Reverse())
        {
            await primary.ExecuteAsync(
                $"CREATE TABLE {Schema}{table} (id BIGINT PRIMARY KEY, writer INT NOT NULL, note VARCHAR(40) NOT NULL)"
            );
        }
        if (round.Settings.HasJob)
        {
            await primary.ExecuteAsync(
                $"CREATE TABLE {Schema}{JobTable} (id BIGINT AUTO_INCREMENT PRIMARY KEY, writer INT NOT NULL, note VARCHAR(40) NOT NULL)"
            );
            await primary.ExecuteAsync(
                $"CREATE EVENT {Schema}each_second ON SCHEDULE EVERY 1 SECOND DO INSERT INTO {Schema}{JobTable} (writer, note) VALUES (@@global.server_id, NOW())"
            );
        }

        // A server in production has more than one binary log.
        await primary.ExecuteAsync("FLUSH LOCAL BINARY LOGS");
        if (round.Settings.HasOpenSession)
        {
            _sessions.Add(await BeginAsync(primary, $"BEGIN; SELECT * FROM {Schema}ledger"));
        }
        // Changes of replication wait for what they change to be there.
        await Task.WhenAll(_topology.Servers.Skip(1).Select(HasTablesAsync));
        if (round.Settings.Positioning == Positioning.CurrentPosition)
        {
            foreach (var replica in _topology.Servers.Skip(1))
            {
                await replica.ExecuteAsync("STOP SLAVE; CHANGE MASTER TO MASTER_USE_GTID=current_pos; START SLAVE");
            }
        }

        foreach (var stranger in round.Strangers)
        {
            await EstrangeAsync(stranger, _topology.Servers[stranger.Server]);
        }
    }

    private async Task EstrangeAsync(Stranger stranger, DatabaseServer server)
    {
        switch (stranger.Kind)
        {
            case StrangerKind.Delayed:
                await server.DelayAsync(stranger.Seconds);
                break;
            case StrangerKind.Broken:
                await Replication.BreakAppliersAsync(_topology.Primary, [server]);
                break;
            case StrangerKind.NotReceiving:
                await server.StopReceiverAsync();
                break;
            case StrangerKind.Locked:
                _sessions.Add(await BeginAsync(server, $"LOCK TABLES {Schema}ledger READ"));
                break;
            case StrangerKind.Flushed:
                await server.ExecuteAsync("FLUSH STATUS");
                break;
        }
    }

    private async Task HasTablesAsync(DatabaseServer replica)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (
            await replica.QueryAsync<int>(
                $"SELECT COUNT(*) FROM information_schema.tables WHERE table_schema='{_topology.DemoSchema}' AND table_name='{Tables[0]}'",
                limit.Token
            ) == 0
        )
        {
            await Task.Delay(20, limit.Token);
        }
    }

    private static async Task<MySqlConnection> BeginAsync(DatabaseServer server, string sql)
    {
        var session = await server.OpenAsync();
        await using var command = new MySqlCommand(sql, session);
        await command.ExecuteNonQueryAsync();
        return session;
    }
}
