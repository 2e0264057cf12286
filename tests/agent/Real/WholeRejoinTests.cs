using System.Diagnostics;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies.PostgreSql;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Tests.Real;

/// <summary>A rejoined PostgreSQL server keeps what is its own.</summary>
public sealed class WholeRejoinTests
{
    private static readonly PostgreSqlTopologyOptions Pair = new()
    {
        Layout = new([-1, 0]),
        UseSlots = true,
        ExtraSettings = ["wal_keep_size = 0"],
    };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task After_a_clean_shutdown_it_follows_as_it_is_with_a_slot_and_the_settings_of_its_successor()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(Pair, Token);
        var (old, successor) = (topology.Nodes[0], topology.Nodes[1]);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, old));
        var witness = WriteFile(topology, old, "removed-by-a-rewind");
        await agent.SucceedAsync(new() { Action = Action.Demote, Order = "switchover" });
        await RunningAgent.EventuallyAsync("it has exited", () => Task.FromResult(!old.IsRunning));
        await successor.ExecuteAsync("SELECT pg_promote()", Token);
        await successor.ExecuteAsync(
            "ALTER SYSTEM SET primary_conninfo = 'port=0 sslmode=allow application_name=n2'",
            Token
        );
        await successor.ExecuteAsync("SELECT pg_reload_conf()", Token);

        await agent.SucceedAsync(Build(successor));

        Assert.True(File.Exists(witness));
        Assert.Contains(
            "sslmode='allow'",
            await old.QueryAsync<string>("SHOW primary_conninfo", Token),
            StringComparison.Ordinal
        );
        Assert.Equal(
            "n1",
            await successor.QueryAsync<string>(
                "SELECT application_name FROM pg_stat_replication JOIN pg_replication_slots ON active_pid = pid",
                Token
            )
        );
        Assert.Empty((await agent.DescribeAsync()).Slots);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task After_a_crash_it_is_rewound_if_the_successor_has_the_wal_and_copied_otherwise(bool isRetained)
    {
        await using var topology = await PostgreSqlTopology.StartAsync(Pair, Token);
        var (old, successor) = (topology.Nodes[0], topology.Nodes[1]);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, old));
        var key = WriteFile(topology, old, "server.key");
        WriteFile(topology, successor, "server.key");
        await FillSegmentsAsync(old, from: 1);
        await WaitForRowsAsync(successor, 3);
        old.Kill();
        await agent.SucceedAsync(
            new()
            {
                Action = Action.Fence,
                Role = Role.Standby,
                Order = "failover",
            }
        );
        await successor.ExecuteAsync($"SELECT pg_create_physical_replication_slot('retention', {isRetained})", Token);
        await successor.ExecuteAsync("SELECT pg_promote()", Token);
        await FillSegmentsAsync(successor, from: 4);
        await successor.ExecuteAsync("CHECKPOINT", Token);

        var build = await agent.SucceedAsync(Build(successor));

        Assert.True(
            isRetained != build.Warnings.Any(warning => warning.Contains("base backup", StringComparison.Ordinal)),
            build.ToString()
        );
        Assert.Equal(old.Name, await File.ReadAllTextAsync(key, Token));
        await WaitForRowsAsync(old, 6);
    }

    [Fact]
    public async Task A_base_backup_keeps_the_slot_the_wal_directory_and_the_tablespaces_in_their_places()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(Pair, Token);
        var (primary, standby) = (topology.Nodes[0], topology.Nodes[1]);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, standby));
        await standby.StopAsync(Token);
        await primary.ExecuteAsync($"CREATE TABLESPACE fast LOCATION '{CreateFolder(topology, primary)}'", Token);
        await primary.ExecuteAsync(
            "ALTER TABLE writes SET TABLESPACE fast; INSERT INTO writes VALUES (1, 'moved')",
            Token
        );
        var oid = await primary.QueryAsync<string>("SELECT oid::text FROM pg_tablespace WHERE spcname = 'fast'", Token);
        var space = CreateFolder(topology, standby);
        var wal = Path.Combine(standby.Folder, "wal");
        var walLink = Path.Combine(standby.DataFolder, "pg_wal");
        Directory.CreateSymbolicLink(Path.Combine(standby.DataFolder, "pg_tblspc", oid!), space);
        Directory.Move(walLink, wal);
        Directory.CreateSymbolicLink(walLink, wal);

        // The second backup finds the tablespace in use.
        await agent.SucceedAsync(new(Build(primary)) { BuildMode = BuildMode.BuildFull });
        await agent.SucceedAsync(new(Build(primary)) { BuildMode = BuildMode.BuildFull });

        await WaitForRowsAsync(standby, 1);
        Assert.Equal(wal, new DirectoryInfo(walLink).LinkTarget);
        Assert.Equal(space, await standby.QueryAsync<string>($"SELECT pg_tablespace_location({oid})", Token));
        Assert.Equal("n2", await standby.QueryAsync<string>("SHOW primary_slot_name", Token));
        Assert.Empty(Directory.GetFileSystemEntries(standby.Folder, "*.ham4db-*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_server_that_is_started_during_its_base_backup_is_stopped_before_its_data_is_replaced()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(Pair, Token);
        var (primary, standby) = (topology.Nodes[0], topology.Nodes[1]);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, standby));
        var checkpointer = await primary.QueryAsync<int>(
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'",
            Token
        );

        // The backup waits for a checkpoint.
        await SignalAsync("STOP");
        var building = agent.SucceedAsync(new(Build(primary)) { BuildMode = BuildMode.BuildFull });
        try
        {
            await RunningAgent.EventuallyAsync("the backup has begun", async () =>
                await primary.QueryAsync<long>("SELECT count(*) FROM pg_stat_progress_basebackup", Token) == 1
            );
            await standby.StartAsync(cancellationToken: Token);
        }
        finally
        {
            await SignalAsync("CONT");
        }

        await building;
        await primary.ExecuteAsync("INSERT INTO writes VALUES (1, 'after')", Token);
        await WaitForRowsAsync(standby, 1);

        async Task SignalAsync(string signal)
        {
            using var kill = Process.Start("sh", ["-c", $"kill -{signal} {checkpointer}"]);
            await kill.WaitForExitAsync(CancellationToken.None);
        }
    }

    private static ActRequest Build(PostgreSqlNode source) =>
        new()
        {
            Action = Action.Build,
            SourceHost = source.Host,
            SourcePort = source.Port,
        };

    private static string WriteFile(PostgreSqlTopology topology, PostgreSqlNode node, string name)
    {
        var path = Path.Combine(node.DataFolder, name);
        File.WriteAllText(path, node.Name);
        topology.GiveToServers(path);
        return path;
    }

    private static string CreateFolder(PostgreSqlTopology topology, PostgreSqlNode node)
    {
        var folder = Directory.CreateDirectory(Path.Combine(node.Folder, "space"));
        topology.GiveToServers(folder.FullName);
        folder.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        return folder.FullName;
    }

    private static async Task FillSegmentsAsync(PostgreSqlNode node, int from)
    {
        foreach (var id in Enumerable.Range(from, 3))
        {
            await node.ExecuteAsync($"INSERT INTO writes VALUES ({id}, 'row'); SELECT pg_switch_wal()", Token);
        }
    }

    private static Task WaitForRowsAsync(PostgreSqlNode node, long count) =>
        RunningAgent.EventuallyAsync($"{node.Name} has {count} rows", async () =>
            await node.QueryAsync<long>("SELECT count(*) FROM writes", Token) == count
        );
}
