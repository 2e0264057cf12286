using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Sites;

/// <summary>The lab with MariaDB servers.</summary>
internal sealed class MariaDbSiteLab : SiteLab
{
    private Topology? _topology;
    private MySqlAgent?[] _agents = [];

    public override IReadOnlyList<IDatabaseServer> Servers => _topology!.Servers;

    public string ManagerUser => _topology!.ManagerUser;

    protected override WriterOptions Writing { get; } = new();

    public async Task PurgeLogsAsync(int index)
    {
        var server = _topology!.Servers[index];
        await server.ExecuteAsync("FLUSH BINARY LOGS", Token);
        await Cluster.WaitAsync("the purge", async () =>
        {
            await server.ExecuteAsync("PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY", Token);
            return await server.QueryRowsAsync("SHOW BINARY LOGS", Token) is [_];
        });

        // A running manager reads the oldest log only once a minute.
        Manager.Kill();
        await Manager.StartAsync();
    }

    public override async Task<int> CountExportedRowsAsync(int server, int successor)
    {
        var folder = _topology!.Servers[server].Folder;
        var files = Directory.GetFiles(Directory.GetDirectories(Path.Combine(folder, "agent", "exports")).Single());
        var text = await Shell.RunAsync(
            Path.Combine(folder, "bin", "mysqlbinlog"),
            ["--no-defaults", "-v", .. files],
            Token
        );
        return text.AsSpan().Count("### INSERT");
    }

    public override async Task<IEnumerable<int>> ReadAcknowledgersAsync(int primary)
    {
        List<int> acknowledgers = [];
        foreach (var server in _topology!.Servers.Where(server => server.IsRunning))
        {
            var status = await server.QueryRowsAsync("SHOW STATUS LIKE 'Rpl_semi_sync_slave_status'", Token);
            if (status[0]["Value"] == "ON" && await ReadSourceAsync(server.ServerNumber - 1) == primary)
            {
                acknowledgers.Add(server.ServerNumber - 1);
            }
        }

        return acknowledgers;
    }

    protected override async Task<Dictionary<string, object>> StartServersAsync(
        TopologyLayout layout,
        IReadOnlyList<NetworkHost> hosts
    )
    {
        IReadOnlyList<string> protecting =
        [
            "sync-binlog=1",
            "innodb-flush-log-at-trx-commit=1",
            "rpl-semi-sync-master-timeout=4294967295",
        ];
        _topology = await Topology.StartAsync(
            new()
            {
                Flavor = ServerFlavor.MariaDb,
                Layout = layout,
                Hosts = hosts,
                ExtraSettings = Enumerable.Range(0, hosts.Count).ToDictionary(server => server, _ => protecting),
            },
            Token
        );
        _agents = new MySqlAgent?[hosts.Count];

        await Task.WhenAll(_topology.Servers.Select(ProtectedSettings.AllowVotingAsync));
        await _topology.Primary.ExecuteAsync($"GRANT SELECT ON mysql.* TO {_topology.ManagerUser}", Token);
        return new()
        {
            ["MySQLTopologyUser"] = _topology.ManagerUser,
            ["MySQLTopologyPassword"] = _topology.ManagerPassword,
            ["MySQLReplicationUser"] = _topology.ReplicationUser,
            ["MySQLReplicationPassword"] = _topology.ReplicationPassword,
        };
    }

    protected override async Task StartAgentAsync(int server)
    {
        await (_agents[server]?.RestartAsync() ?? Task.CompletedTask);
        _agents[server] ??= await MySqlAgent.StartAsync(_topology!.Servers[server], Manager.Address);
    }

    protected override void KillAgent(int server) => _agents[server]!.Kill();

    protected override async Task<string?> ReadSourceHostAsync(int server)
    {
        try
        {
            var status = await _topology!.Servers[server].QueryRowsAsync("SHOW SLAVE STATUS", Token);
            return status is [var row] && row["Slave_IO_Running"] == "Yes" ? row["Master_Host"] : null;
        }
        catch (System.Data.Common.DbException)
        {
            // A rebuild restarts the server.
            return null;
        }
    }

    protected override async Task StopAsync()
    {
        await Task.WhenAll(_agents.OfType<MySqlAgent>().Select(agent => agent.DisposeAsync().AsTask()));
        await (_topology?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
