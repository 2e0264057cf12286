using System.Data.Common;
using Ham4Db.ElectionServers;
using Ham4Db.ElectionServers.PostgreSql;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Npgsql;
using NpgsqlTypes;

namespace Ham4Db.Election.Tests.Real;

internal sealed class PostgreSqlHost(PostgreSqlNode node, Func<string, RealHost> peerOf)
    : RealHost($"db{node.Name[1..]}", node, peerOf)
{
    public PostgreSqlNode Node => node;

    public override int? ProcessId => node.Pid;

    public override string LogPath => node.LogPath;

    protected override string DataFolder => node.DataFolder;

    protected override string Table => "writes";

    private string ConfigurationPath => Path.Combine(DataFolder, "postgresql.conf");

    public static async Task<(IAsyncDisposable, RealHost[])> StartAllAsync(
        int? version,
        TopologyLayout layout,
        Func<string, RealHost> peerOf
    )
    {
        var options = new PostgreSqlTopologyOptions
        {
            Version = version,
            Layout = layout,
            ExtraSettings = ["wal_level = logical"],
        };
        Assert.SkipWhen(options.WhyUnavailable is not null, options.WhyUnavailable ?? "");
        var topology = await PostgreSqlTopology.StartAsync(options, Eventually.Token);
        return (topology, [.. topology.Nodes.Select(node => new PostgreSqlHost(node, peerOf))]);
    }

    public override async Task PrepareAsync()
    {
        await node.StopAsync(Eventually.Token);
        var settings = new TermSettings(node.Folder);
        settings.Install();
        await File.WriteAllTextAsync(Path.Combine(DataFolder, "postgresql.auto.conf"), "");
        await File.AppendAllLinesAsync(ConfigurationPath, settings.Includes);
        await StartAsync();
    }

    public override async Task<DbConnection> BlockApplierAsync()
    {
        await node.ExecuteAsync("SELECT pg_wal_replay_pause()");
        return await node.OpenAsync();
    }

    /// <summary>Leaves the standbys with the first part of a record, as when no further segment fits on the disk.</summary>
    public async Task DieAtEndOfSegmentAsync(params PostgreSqlHost[] standbys)
    {
        await node.ExecuteAsync("SELECT pg_switch_wal(); SELECT pg_logical_emit_message(true, 'test', 'whole')");
        var last = await node.QueryAsync<string>("SELECT pg_walfile_name(pg_current_wal_lsn())");
        await UntilAllReachAsync("pg_last_wal_replay_lsn()");
        await Task.WhenAll(standbys.Select(standby => standby.Node.ExecuteAsync("SELECT pg_wal_replay_pause()")));
        await node.ExecuteAsync(
            "SELECT pg_logical_emit_message(true, 'test', repeat('x', pg_size_bytes(current_setting('wal_segment_size'))::int))"
        );
        await UntilAllReachAsync("pg_last_wal_receive_lsn()");
        await KillAsync();
        foreach (var standby in standbys)
        {
            await standby.KillAsync();
            var segments = Directory.GetFiles(
                Path.Combine(standby.DataFolder, "pg_wal"),
                new string('?', last!.Length)
            );
            foreach (var path in segments.Where(path => string.CompareOrdinal(Path.GetFileName(path), last) > 0))
            {
                File.Delete(path);
            }

            await standby.StartAsync();
        }

        async Task UntilAllReachAsync(string position)
        {
            var end = await node.QueryAsync<string>("SELECT pg_current_wal_flush_lsn()::text");
            foreach (var standby in standbys)
            {
                await Eventually.UntilAsync(() => standby.Node.QueryAsync<bool>($"SELECT {position} >= '{end}'"));
            }
        }
    }

    protected override IMemberServer CreateAdapter()
    {
        var (user, password) = (PostgreSqlAccounts.ReplicationUser, PostgreSqlAccounts.ReplicationPassword);
        return new PostgreSqlMember(
            new MemberOptions(Name, node.ConnectionString, user, password),
            node.Folder,
            DataFolder,
            this
        );
    }

    // Any client can override read-only mode, so this one does.
    protected override DbConnection CreateApplicationConnection() =>
        new NpgsqlConnection(
            new NpgsqlConnectionStringBuilder(node.ConnectionString)
            {
                Username = PostgreSqlAccounts.AppUser,
                Password = PostgreSqlAccounts.AppPassword,
                Options = "-c default_transaction_read_only=off",
                CommandTimeout = 0,
            }.ConnectionString
        );

    protected override async Task<bool> ShutDownAsync(TimeSpan timeout)
    {
        try
        {
            await node.RunAsync("pg_ctl", ["stop", "-D", DataFolder, "-m", "fast", "-t", $"{timeout.TotalSeconds}"]);
            return true;
        }
        catch (TopologyException)
        {
            return !node.IsRunning;
        }
    }

    protected override async Task LaunchAsync()
    {
        var lines = (await node.RunAsync("pg_controldata", [DataFolder])).Split('\n');
        var control = lines
            .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
            .ToLookup(f => f[0], f => f[^1]);
        var checkpoint = new WalPlace(
            long.Parse(control["Latest checkpoint's TimeLineID"].Single()),
            (long)(ulong)NpgsqlLogSequenceNumber.Parse(control["Latest checkpoint location"].Single())
        );
        var hasShutDown = control["Database cluster state"].Single() == "shut down";
        new StartNotes(node.Folder, DataFolder).PrepareStart(hasShutDown ? checkpoint : null);
        await node.StartAsync();
    }

    protected override async Task CopyFromAsync(RealHost source)
    {
        var (own, copy) = (await File.ReadAllTextAsync(ConfigurationPath), DataFolder + ".new");
        var from = ((PostgreSqlHost)source).Node;
        await node.RunAsync(
            "pg_basebackup",
            [
                "-h",
                from.SocketFolder,
                "-p",
                $"{from.Port}",
                "-U",
                PostgreSqlAccounts.ReplicationUser,
                "-c",
                "fast",
                "-D",
                copy,
            ]
        );
        Directory.Delete(DataFolder, recursive: true);
        Directory.Move(copy, DataFolder);
        await File.WriteAllTextAsync(ConfigurationPath, own);
    }
}
