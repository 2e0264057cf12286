using System.Diagnostics;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Sites;

/// <summary>The lab with PostgreSQL servers.</summary>
internal sealed class PostgreSqlSiteLab : SiteLab
{
    private PostgreSqlTopology? _topology;
    private Process?[] _agents = [];

    public override IReadOnlyList<IDatabaseServer> Servers => _topology!.Nodes;

    protected override WriterOptions Writing => WriterOptions.PostgreSql;

    public override async Task<int> CountExportedRowsAsync(int server, int successor)
    {
        var exports = Path.Combine(_topology!.Nodes[server].Folder, "agent", "exports");
        var history = Path.Combine(_topology.Nodes[successor].DataFolder, "pg_wal", "00000002.history");
        var fork = (await File.ReadAllTextAsync(history, Token)).Split('\t')[1];

        // The programs run as the servers' account, and the agent keeps its exports private.
        var readable = Directory.CreateDirectory(Path.Combine(_topology.Folder, "export")).FullName;
        foreach (var file in Directory.GetFiles(Directory.GetDirectories(exports).Single()))
        {
            var copy = Path.Combine(readable, Path.GetFileName(file));
            File.Copy(file, copy);
            _topology.GiveToServers(copy);
        }

        // pg_waldump reports the end of the log as an error.
        var records = await Shell.RunAsync(
            "sh",
            [
                "-c",
                "\"$0\" --path \"$1\" --start \"$2\" || true",
                Path.Combine(_topology.BinFolder, "pg_waldump"),
                readable,
                fork,
            ],
            Token
        );
        var table = await _topology
            .Nodes[successor]
            .QueryAsync<string>("SELECT pg_relation_filenode('writes')::text", Token);
        return records
            .Split('\n')
            .Count(line =>
                line.Contains("desc: INSERT", StringComparison.Ordinal)
                && line.Contains($"/{table} blk", StringComparison.Ordinal)
            );
    }

    public override async Task<IEnumerable<int>> ReadAcknowledgersAsync(int primary)
    {
        var hosts = await _topology!
            .Nodes[primary]
            .QueryAsync<string[]>(
                "SELECT array(SELECT host(client_addr) FROM pg_stat_replication WHERE sync_state <> 'async')",
                Token
            );
        return Enumerable.Range(0, Servers.Count).Where(server => hosts!.Contains(Servers[server].Host));
    }

    protected override async Task<Dictionary<string, object>> StartServersAsync(
        TopologyLayout layout,
        IReadOnlyList<NetworkHost> hosts
    )
    {
        var names = string.Join(", ", Enumerable.Range(1, hosts.Count).Select(number => $"n{number}"));
        _topology = await PostgreSqlTopology.StartAsync(
            new()
            {
                Layout = layout,
                Hosts = hosts,
                SynchronousStandbyNames = $"ANY 1 ({names})",

                // Autovacuum commits transactions of its own, which would count as lost.
                ExtraSettings = ["fsync = on", "autovacuum = off"],
            },
            Token
        );
        _agents = new Process?[hosts.Count];
        return new()
        {
            ["PostgreSQLTopologyUser"] = PostgreSqlAccounts.ManagerUser,
            ["PostgreSQLTopologyPassword"] = PostgreSqlAccounts.ManagerPassword,
            ["PostgreSQLReplicationUser"] = PostgreSqlAccounts.ReplicationUser,
            ["PostgreSQLReplicationPassword"] = PostgreSqlAccounts.ReplicationPassword,
        };
    }

    protected override async Task StartAgentAsync(int server)
    {
        var node = _topology!.Nodes[server];
        var file = Path.Combine(node.Folder, "agent.json");
        if (!File.Exists(file))
        {
            await NodeAgent.ConfigureAsync(_topology, node, Manager.Address);
        }

        var log = Path.Combine(node.Folder, "agent.log");
        _agents[server] = await AgentExecutable.StartWithUsAsync(file, log, node.NetworkHost);
    }

    protected override Task PrepareStartAsync(int server)
    {
        var file = Path.Combine(_topology!.Nodes[server].Folder, "agent.json");
        var command = AgentExecutable.Command;
        return Shell.RunAsync(command[0], [.. command[1..], "--before-start", "--config", file], Token);
    }

    protected override void KillAgent(int server)
    {
        using var agent = _agents[server];
        _agents[server] = null;
        agent?.Kill();
        agent?.WaitForExit();
    }

    protected override async Task<string?> ReadSourceHostAsync(int server)
    {
        try
        {
            return await _topology!
                .Nodes[server]
                .QueryAsync<string>("SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming'", Token);
        }
        catch (System.Data.Common.DbException)
        {
            // A rejoin restarts the server.
            return null;
        }
    }

    protected override async Task StopAsync()
    {
        for (var server = 0; server < _agents.Length; server++)
        {
            KillAgent(server);
        }

        await (_topology?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
