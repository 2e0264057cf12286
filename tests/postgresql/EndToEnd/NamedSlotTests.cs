using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>The slots of backup tools, and those that retain WAL for members.</summary>
public sealed class NamedSlotTests
{
    private const string Names =
        "SELECT coalesce(string_agg(regexp_replace(slot_name, '_[0-9a-f]{12}$', ''), ' ' ORDER BY slot_name COLLATE \"C\"), '') FROM pg_replication_slots";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_tools_slot_follows_a_switchover_and_retains_no_WAL_without_a_limit()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(new() { Layout = new([-1, 0]) }, options =>
            options with
            {
                AgentToken = NodeAgent.Token,
                InstancePollSeconds = 1,
                SwitchoverBudgetMilliseconds = 20_000,
            }
        );
        var (old, next) = (fleet.Topology.Primary, fleet.Topology.Nodes[1]);
        using var agent = await AgentBeside.StartAsync(fleet, 0);
        using (await StreamAsync(fleet.Topology, old, creates: true))
        {
            await next.WaitUntilAsync(
                "EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = 'ham4db_copy_barman' AND restart_lsn IS NULL)"
            );
        }
        await fleet.WaitForAsync("the missing limit is reported", async () =>
            (await fleet.MembersAsync())
                .SelectMany(member => member.Snapshot.Risks)
                .Any(risk => risk.Risk.Contains("retains no WAL for the slot 'barman'", StringComparison.Ordinal))
        );
        await fleet.WaitForAsync("the agent has registered", async () =>
            (await fleet.Store.Agents.ListAsync(Cancelled)).Count == 1
        );

        await fleet.SwitchOverAsync(fleet.Key(1));

        await fleet.WaitForFollowersAsync(fleet.Key(1), 0);
        await next.WaitUntilAsync($"({Names}) = 'barman ham4db_kept_barman'");
        await old.WaitUntilAsync($"({Names}) = 'ham4db_copy_barman'");
        using var resumed = await StreamAsync(fleet.Topology, next, creates: false);
    }

    [Fact]
    public async Task A_former_primary_keeps_the_WAL_that_an_absent_tool_needs()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            new() { Layout = new([-1, 0]), ExtraSettings = ["max_slot_wal_keep_size = '1GB'"] },
            options =>
                options with
                {
                    AgentToken = NodeAgent.Token,
                    InstancePollSeconds = 1,
                    SwitchoverBudgetMilliseconds = 20_000,
                }
        );
        var (old, next) = (fleet.Topology.Primary, fleet.Topology.Nodes[1]);
        using var agent = await AgentBeside.StartAsync(fleet, 0);
        using (await StreamAsync(fleet.Topology, old, creates: true))
        {
            await next.WaitUntilAsync(
                "EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = 'ham4db_copy_barman')"
            );
        }
        await WriteWalAsync(old, next, segments: 3);
        var needed = await old.QueryAsync<string>(
            "SELECT restart_lsn::text FROM pg_replication_slots WHERE slot_name = 'barman'",
            Cancelled
        );
        await fleet.WaitForAsync("the agent has registered", async () =>
            (await fleet.Store.Agents.ListAsync(Cancelled)).Count == 1
        );

        await fleet.SwitchOverAsync(fleet.Key(1));

        await fleet.WaitForFollowersAsync(fleet.Key(1), 0);
        await old.WaitUntilAsync($"({Names}) = 'ham4db_copy_barman'");
        Assert.True(
            await old.QueryAsync<bool>(
                $"SELECT pg_wal_lsn_diff(restart_lsn, '{needed}') < 1000000 FROM pg_replication_slots",
                Cancelled
            )
        );
    }

    [Fact]
    public async Task A_promoted_standby_has_the_WAL_that_an_absent_tool_and_an_absent_member_need()
    {
        await using var lab = await StartBoundedAsync("1GB");
        var (primary, next, absent) = (lab.Topology.Primary, lab.Topology.Nodes[1], lab.Topology.Nodes[2]);
        await primary.ExecuteAsync("SELECT pg_create_physical_replication_slot('unused')", Cancelled);
        using (await StreamAsync(lab.Topology, primary, creates: true))
        {
            await KeepAsync(lab, primary: 0, 0, 1, 2);
        }
        Assert.Equal("barman ham4db_kept_barman ham4db_member ham4db_member unused", await NamesAsync(primary));
        Assert.Equal("ham4db_copy_barman ham4db_member", await NamesAsync(next));

        await absent.StopAsync(Cancelled);
        await WriteWalAsync(primary, next, segments: 8);
        await KeepAsync(lab, primary: 0, 0, 1);
        var needed = await primary.QueryAsync<string>(
            "SELECT pg_walfile_name(restart_lsn + 1) FROM pg_replication_slots WHERE slot_name = 'barman'",
            Cancelled
        );
        var slot = Assert.Single((await lab.ProbeAsync(0)).ToolSlots!);
        var copy = Assert.Single((await lab.ProbeAsync(1)).ToolSlots!);
        Assert.Equal(("barman", "barman"), (slot.Name, copy.Name));
        primary.Kill();
        await lab.ProbeAsync(1);
        await using (var session = await lab.OpenAsync(1))
        {
            await session.StopReplicationAsync(Cancelled);
            await session.ResetReplicationAsync(Cancelled);
            await session.SetReadOnlyAsync(readOnly: false, Cancelled);
        }
        await next.WaitUntilAsync("EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = 'barman')");
        await KeepAsync(lab, primary: 1, 1);
        await next.ExecuteAsync("CHECKPOINT", Cancelled);

        Assert.Equal("barman ham4db_kept_barman ham4db_member", await NamesAsync(next));
        Assert.True(
            await next.QueryAsync<bool>(
                $"SELECT substr(pg_walfile_name(restart_lsn + 1), 9) <= '{needed![8..]}' AND '{needed}' IN (SELECT name FROM pg_ls_waldir()) FROM pg_replication_slots WHERE slot_name = 'barman'",
                Cancelled
            )
        );

        // Only the member's slot retains the WAL from here on.
        await next.ExecuteAsync(
            "SELECT pg_drop_replication_slot('barman'); INSERT INTO writes VALUES (1, 'a'); CHECKPOINT",
            Cancelled
        );
        await KeepAsync(lab, primary: 1, 1);
        Assert.Equal("ham4db_member", await NamesAsync(next));
        await absent.StartAsync(Cancelled);
        await absent.ReconfigureAsync("primary_conninfo", lab.Topology.ConnInfo(absent, next));
        await absent.WaitForRowAsync(1);
    }

    [Fact]
    public async Task Slots_advance_with_their_members_and_go_when_they_exceed_the_limit()
    {
        await using var lab = await StartBoundedAsync("2MB");
        var (primary, standby, absent) = (lab.Topology.Primary, lab.Topology.Nodes[1], lab.Topology.Nodes[2]);
        await KeepAsync(lab, primary: 0, 0, 1, 2);
        await absent.StopAsync(Cancelled);
        var start = await primary.QueryAsync<string>("SELECT pg_current_wal_lsn()::text", Cancelled);
        await primary.ExecuteAsync("INSERT INTO writes VALUES (1, 'a')", Cancelled);
        await standby.WaitForRowAsync(1);

        await KeepAsync(lab, primary: 0, 0, 1);
        Assert.Equal(
            1,
            await primary.QueryAsync<int>(
                $"SELECT count(*) FROM pg_replication_slots WHERE restart_lsn > '{start}'",
                Cancelled
            )
        );
        Assert.Equal("ham4db_member ham4db_member", await NamesAsync(primary));

        await WriteWalAsync(primary, standby, segments: 6);
        await KeepAsync(lab, primary: 0, 0, 1);
        Assert.Equal("ham4db_member", await NamesAsync(primary));
        Assert.Equal(
            "reserved",
            await primary.QueryAsync<string>("SELECT wal_status FROM pg_replication_slots", Cancelled)
        );

        await primary.ReconfigureAsync("max_slot_wal_keep_size", "-1");
        await KeepAsync(lab, primary: 0, 0, 1);
        Assert.Equal("", await NamesAsync(primary));
    }

    private static Task<EngineLab> StartBoundedAsync(string limit) =>
        EngineLab.StartAsync(
            new()
            {
                Layout = TopologyLayout.ThreeNodes,
                ExtraSettings = ["wal_keep_size = 0", $"max_slot_wal_keep_size = {limit}"],
            }
        );

    private static Task<string?> NamesAsync(PostgreSqlNode node) => node.QueryAsync<string>(Names, Cancelled);

    private static async Task KeepAsync(EngineLab lab, int primary, params int[] reachable)
    {
        await lab.ProbeAsync(primary);
        await lab.Engine.Slots.KeepAsync(
            lab.Key(primary),
            [lab.Key(0), lab.Key(1), lab.Key(2)],
            [.. reachable.Select(lab.Key)],
            Cancelled
        );
    }

    // Both servers then remove the WAL that no slot retains.
    private static async Task WriteWalAsync(PostgreSqlNode primary, PostgreSqlNode standby, int segments)
    {
        for (var id = 100; id < 100 + segments; id++)
        {
            await primary.ExecuteAsync($"SELECT pg_switch_wal(); INSERT INTO writes VALUES ({id}, 'a')", Cancelled);
            await standby.WaitForRowAsync(id);
        }
        await primary.ExecuteAsync("CHECKPOINT", Cancelled);
        await standby.ExecuteAsync("CHECKPOINT", Cancelled);
    }

    private static async Task<ConsumerProgram> StreamAsync(
        PostgreSqlTopology topology,
        PostgreSqlNode node,
        bool creates
    )
    {
        if (creates)
        {
            await node.ExecuteAsync("SELECT pg_create_physical_replication_slot('barman', true)", Cancelled);
        }
        var folder = Directory.CreateDirectory(Path.Combine(topology.Folder, "stream")).FullName;
        File.SetUnixFileMode(folder, (UnixFileMode)0b111_111_111);
        var tool = new ConsumerProgram(
            topology,
            node,
            "pg_receivewal",
            "--slot",
            "barman",
            "-D",
            folder,
            "--no-sync",
            "--status-interval",
            "1"
        );
        try
        {
            await node.WaitUntilAsync(
                "EXISTS (SELECT FROM pg_stat_replication WHERE application_name = 'pg_receivewal' AND write_lsn IS NOT NULL)"
            );
            return tool;
        }
        catch
        {
            tool.Dispose();
            throw;
        }
    }
}
