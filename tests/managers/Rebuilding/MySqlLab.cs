using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Rebuilding;

internal sealed class MySqlLab(ServerFlavor flavor) : RebuildLab
{
    private readonly List<MySqlAgent> _agents = [];
    private Topology? _topology;

    public override IReadOnlyList<DatabaseServer> Servers => _topology!.Servers;

    public string ManagerUser => _topology!.ManagerUser;

    public override string Address(int server) => $"{Servers[server].Host}:{Servers[server].Port}";

    public override string Folder(int server) => Servers[server].Folder;

    public override Task RestartAgentAsync(int server) => _agents[server].RestartAsync();

    public override void KillAgent(int server) => _agents[server].Kill();

    public override Task<string> ReadExportAsync(string[] files) =>
        Shell.RunAsync(
            Path.Combine(Folder(0), "bin", "mysqlbinlog"),
            ["--no-defaults", "--verify-binlog-checksum", "-v", .. files],
            Token
        );

    protected override async Task<Dictionary<string, object>> StartServersAsync()
    {
        IReadOnlyList<string> plugin = flavor == ServerFlavor.MariaDb ? [] : ["plugin-load-add=mysql_clone.so"];
        var settings = Enumerable.Range(0, IsPair ? 2 : 4).ToDictionary(server => server, _ => plugin);
        // The first primary keeps its binary logs outside its data directory.
        settings[0] = [.. plugin, "log-bin=../binlog"];
        _topology = await Topology.StartAsync(
            new()
            {
                Flavor = flavor,
                Layout = Layout,
                SemiSync = false,
                ExtraSettings = settings,
            },
            Token
        );
        if (!IsPair)
        {
            await QueryAsync(
                Spare,
                $"STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = OFF; DROP SCHEMA {_topology.DemoSchema}"
            );
        }
        return new()
        {
            ["MySQLTopologyUser"] = _topology.ManagerUser,
            ["MySQLTopologyPassword"] = _topology.ManagerPassword,
            ["MySQLReplicationUser"] = _topology.ReplicationUser,
            ["MySQLReplicationPassword"] = _topology.ReplicationPassword,
        };
    }

    protected override async Task StartAgentsAsync()
    {
        foreach (var server in Servers)
        {
            _agents.Add(await MySqlAgent.StartAsync(server, Manager.Address));
        }
    }

    protected override async Task CutOffAsync(Func<Task> meanwhile)
    {
        await AssertFollowAsync(1, 2);
        await QueryAsync(1, "STOP REPLICA");
        await QueryAsync(2, "STOP REPLICA");
        await meanwhile();
        await QueryAsync(1, "START REPLICA");
        await QueryAsync(2, "START REPLICA");
    }

    protected override Task ReturnOldPrimaryAsync() => Servers[0].RestartAsync(cancellationToken: Token);

    protected override async Task StopAsync()
    {
        foreach (var agent in _agents)
        {
            await agent.DisposeAsync();
        }
        if (_topology is not null)
        {
            await _topology.DisposeAsync();
        }
    }
}
