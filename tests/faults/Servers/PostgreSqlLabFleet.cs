using System.Diagnostics;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Npgsql;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>Servers of PostgreSQL.</summary>
internal sealed class PostgreSqlLabFleet : LabFleet
{
    private readonly PostgreSqlTopology _topology;
    private readonly bool _hasAgents;
    private readonly List<NpgsqlConnection> _sessions = [];
    private readonly List<Process> _agents = [];
    private PostgreSqlSubscriber? _subscriber;

    private PostgreSqlLabFleet(PostgreSqlTopology topology, bool hasAgents)
    {
        (_topology, _hasAgents) = (topology, hasAgents);
        Servers = [.. topology.Nodes.Select((node, index) => new PostgreSqlLabServer(index, node, hasAgents))];
    }

    public override IReadOnlyList<LabServer> Servers { get; }

    public override string Schema => "";

    public override IEnumerable<string> Seeds => Servers.Select(server => $"postgresql:{server.Address}");

    public override IReadOnlyDictionary<string, object> ManagerOptions =>
        new Dictionary<string, object>
        {
            ["PostgreSQLTopologyUser"] = PostgreSqlAccounts.ManagerUser,
            ["PostgreSQLTopologyPassword"] = PostgreSqlAccounts.ManagerPassword,
            ["PostgreSQLReplicationUser"] = PostgreSqlAccounts.ReplicationUser,
            ["PostgreSQLReplicationPassword"] = PostgreSqlAccounts.ReplicationPassword,
            ["PostgreSQLTopologySSLMode"] = "disable",
            ["AgentToken"] = NodeAgent.Token,
            ["AgentAllowPlaintext"] = true,
        };

    public static new async Task<PostgreSqlLabFleet> StartAsync(Round round, IReadOnlyList<NetworkHost> hosts)
    {
        var acknowledgers = string.Join(
            ", ",
            round
                .SourceOf.Select((source, index) => (source, index))
                .Where(pair => round.IsProtected || pair.source == 0)
                .Select(pair => $"n{pair.index + 1}")
        );
        return new PostgreSqlLabFleet(
            await PostgreSqlTopology.StartAsync(
                new PostgreSqlTopologyOptions
                {
                    Layout = new TopologyLayout(round.SourceOf),
                    SynchronousStandbyNames =
                        round.Settings.Waiting == Waiting.Nobody ? "" : $"ANY 1 ({acknowledgers})",
                    Hosts = hosts,
                    ExtraSettings = [.. SettingsOf(round)],
                }
            ),
            round.Settings.HasAgents
        );
    }

    public override async Task StartAgentsAsync(IReadOnlyList<Uri> managers)
    {
        if (!_hasAgents)
        {
            return;
        }
        foreach (var node in _topology.Nodes)
        {
            await NodeAgent.ConfigureAsync(_topology, node, managers);
            _agents.Add(await StartAgentAsync(node, "agent.log"));
        }
    }

    public override void KillAgent(LabServer server) => _agents[server.Index].Kill();

    public override async Task RestartAgentAsync(LabServer server)
    {
        using var killed = _agents[server.Index];
        _agents[server.Index] = await StartAgentAsync(_topology.Nodes[server.Index], "agent-restarted.log");
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (var session in _sessions)
        {
            await session.DisposeAsync();
        }
        foreach (var agent in _agents)
        {
            agent.Kill();
            agent.Dispose();
        }

        _subscriber?.Dispose();
        await _topology.DisposeAsync();
    }

    protected override async Task PrepareAsync(Round round)
    {
        if (round.Has(Trait.WalArchive))
        {
            var archive = Directory.CreateDirectory(Path.Combine(_topology.Folder, "archive"));
            _topology.GiveToServers(archive.FullName);
            archive.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        }
        await _topology.Primary.ExecuteAsync($"CREATE TABLE {BulkTable} (id bigint PRIMARY KEY, filler text NOT NULL)");
        foreach (var table in Tables)
        {
            await _topology.Primary.ExecuteAsync(
                $"CREATE TABLE {table} (id bigint PRIMARY KEY, writer int NOT NULL, note text NOT NULL)"
            );
        }
        if (round.Settings.HasOpenSession)
        {
            _sessions.Add(await _topology.Primary.OpenAsync());
            await using var command = new NpgsqlCommand($"BEGIN; SELECT * FROM {Tables[0]}", _sessions[^1]);
            await command.ExecuteNonQueryAsync();
        }

        foreach (var stranger in round.Strangers)
        {
            if (stranger.Kind == StrangerKind.Subscribed)
            {
                _subscriber = await PostgreSqlSubscriber.StartAsync(_topology, Tables[1]);
            }
            else
            {
                await DelayAsync(_topology.Nodes[stranger.Server], stranger.Seconds);
            }
        }
    }

    private static Task<Process> StartAgentAsync(PostgreSqlNode node, string log) =>
        AgentExecutable.StartWithUsAsync(
            Path.Combine(node.Folder, "agent.json"),
            Path.Combine(node.Folder, log),
            node.NetworkHost
        );

    private static IEnumerable<string> SettingsOf(Round round)
    {
        if (round.IsProtected)
        {
            yield return "fsync = on";
            yield return "full_page_writes = on";
        }
        if (round.Strangers.Any(stranger => stranger.Kind == StrangerKind.Subscribed))
        {
            yield return "wal_level = logical";
        }
        if (round.Has(Trait.ServerDefaults))
        {
            yield return "wal_keep_size = 0";
            yield return "max_wal_size = 1GB";
            yield return "wal_sender_timeout = 60s";
            yield return "wal_receiver_timeout = 60s";
            yield return "wal_receiver_status_interval = 10s";
            yield return "wal_retrieve_retry_interval = 5s";
        }
        if (round.Has(Trait.Autovacuum))
        {
            yield return "autovacuum = on";
            yield return "autovacuum_naptime = 1s";
            yield return "autovacuum_vacuum_insert_threshold = 10";
        }
        if (round.Has(Trait.Compression))
        {
            yield return "wal_compression = on";
        }
        if (round.Has(Trait.WalArchive))
        {
            // Relative to each data directory. The rename keeps standbys from reading half a segment.
            const string Archive = "../../archive";
            var delay = round.Has(Trait.SlowArchive) ? "sleep 0.4; " : "";
            yield return "archive_mode = on";
            yield return "archive_timeout = 2s";
            yield return $"archive_command = '{delay}cp %p {Archive}/%f.$$ && mv -n {Archive}/%f.$$ {Archive}/%f'";
            yield return $"restore_command = '{delay}cp {Archive}/%f %p 2>/dev/null'";
        }
    }

    private static async Task DelayAsync(PostgreSqlNode node, int seconds)
    {
        await node.ExecuteAsync($"ALTER SYSTEM SET recovery_min_apply_delay = '{seconds}s'");
        await node.ExecuteAsync("SELECT pg_reload_conf()");
    }
}
