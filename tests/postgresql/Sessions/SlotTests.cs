using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

/// <summary>Slots at sources that a standby has left: each keeps the log there until the disk is full.</summary>
public sealed class SlotTests
{
    private static readonly PostgreSqlTopologyOptions Siblings = new()
    {
        Layout = new TopologyLayout([-1, 0, 0]),
        UseSlots = true,
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_standby_that_moves_leaves_no_slot_and_takes_nobody_elses()
    {
        await using var lab = await EngineLab.StartAsync(Siblings);
        await lab.Topology.Primary.ExecuteAsync(
            "SELECT pg_create_physical_replication_slot('backup', true)",
            Cancelled
        );
        await MoveAsync(lab, 2, 1);
        await SlotsAsync(lab, 0, "backup idle, n2");
        await SlotsAsync(lab, 1, "n3");
        await MoveAsync(lab, 2, 0);
        await SlotsAsync(lab, 0, "backup idle, n2, n3");
        await SlotsAsync(lab, 1, "");
    }

    [Fact]
    public async Task A_standby_that_moves_on_before_it_has_streamed_leaves_no_slot()
    {
        await using var lab = await EngineLab.StartAsync(Siblings with { Layout = new TopologyLayout([-1, 0, 1]) });
        await using var session = await lab.OpenAsync(2);
        await session.StopReceiverAsync(Cancelled);
        // A new slot begins at the last checkpoint.
        await lab.Topology.Primary.RunAsync("INSERT INTO writes VALUES (1, 'ahead')");
        await lab.Topology.Primary.RunAsync("CHECKPOINT");
        await session.RepointAsync(lab.Key(0), new RepointOptions(), Cancelled);
        await SlotsAsync(lab, 0, "n2, n3 idle");

        await MoveAsync(lab, 2, 1);

        await SlotsAsync(lab, 0, "n2");
    }

    [Fact]
    public async Task A_source_that_comes_back_later_loses_the_slot_also_after_a_restart_of_the_service()
    {
        await using var lab = await EngineLab.StartAsync(Siblings with { Layout = new TopologyLayout([-1, 0, 1]) });
        lab.Topology.Nodes[1].Kill();
        await MoveAsync(lab, 2, 0);
        await lab.Topology.Nodes[1].StartAsync(Cancelled);
        await SlotsAsync(lab, 1, "n3 idle");

        using var anew = EngineLab.NewEngine();
        await lab.ProbeAsync(2, anew);
        await lab.ProbeAsync(1, anew);
        await SlotsAsync(lab, 1, "");
    }

    [Fact]
    public async Task A_slot_of_that_name_that_somebody_made_since_stays()
    {
        await using var lab = await EngineLab.StartAsync(Siblings);
        await MoveAsync(lab, 2, 1);
        await SlotsAsync(lab, 0, "n2");
        await lab.Topology.Primary.ExecuteAsync("INSERT INTO writes VALUES (1, 'since')", Cancelled);
        await lab.Topology.Primary.ExecuteAsync("CHECKPOINT", Cancelled);
        await lab.Topology.Primary.ExecuteAsync("SELECT pg_create_physical_replication_slot('n3', true)", Cancelled);

        using var anew = EngineLab.NewEngine();
        for (var i = 0; i < 3; i++)
        {
            await lab.ProbeAsync(2, anew);
            await lab.ProbeAsync(0, anew);
            await Task.Delay(300, Cancelled);
        }

        await SlotsAsync(lab, 0, "n2, n3 idle");
    }

    [Fact]
    public async Task One_that_went_back_finds_a_slot_though_it_was_dropped_just_then_and_a_dead_source_is_told()
    {
        await using var lab = await EngineLab.StartAsync(Siblings);
        await using var session = await lab.OpenAsync(2);
        await session.StopReceiverAsync(Cancelled);
        await lab.Topology.Primary.ExecuteAsync("SELECT pg_drop_replication_slot('n3')", Cancelled);
        await session.StartReplicationAsync(Cancelled);
        await SlotsAsync(lab, 0, "n2, n3");

        await session.StopReceiverAsync(Cancelled);
        lab.Topology.Primary.Kill();
        var told = await Assert.ThrowsAsync<InstanceOperationException>(() => session.StartReplicationAsync(Cancelled));
        Assert.Contains($"does not stream from {lab.Key(0)}, which refuses", told.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalidated_slot_on_the_new_source_is_replaced()
    {
        await using var lab = await EngineLab.StartAsync(Siblings with { Layout = new TopologyLayout([-1, 0, 1]) });
        var primary = lab.Topology.Primary;
        await primary.RunAsync("SELECT pg_create_physical_replication_slot('n3', true)");
        await primary.ReconfigureAsync("wal_keep_size", "0");
        await primary.ReconfigureAsync("max_slot_wal_keep_size", "2MB");
        const string IsLost = "SELECT wal_status = 'lost' FROM pg_replication_slots WHERE slot_name = 'n3'";
        await EngineLab.EventuallyAsync("the slot is invalidated", async () =>
        {
            await primary.RunAsync("SELECT pg_switch_wal(); CHECKPOINT");
            return await primary.QueryAsync<bool>(IsLost, Cancelled);
        });

        await using var session = await lab.OpenAsync(2);
        await session.RepointAsync(lab.Key(0), new RepointOptions(), Cancelled);

        Assert.False(await primary.QueryAsync<bool>(IsLost, Cancelled));
    }

    [Fact]
    public async Task A_standby_that_becomes_a_primary_leaves_no_slot()
    {
        await using var lab = await EngineLab.StartAsync(Siblings);
        await using var session = await lab.OpenAsync(1);
        await session.StopReplicationAsync(Cancelled);
        await session.ResetReplicationAsync(Cancelled);
        await session.SetReadOnlyAsync(readOnly: false, Cancelled);
        await SlotsAsync(lab, 0, "n3");
    }

    [Fact]
    public async Task A_slot_that_nobody_uses_and_that_fills_the_disk_is_told()
    {
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new TopologyLayout([-1]), ExtraSettings = ["max_wal_size = 32MB"] }
        );
        await lab.Topology.Primary.ExecuteAsync("SELECT pg_create_physical_replication_slot('gone', true)", Cancelled);
        Assert.DoesNotContain((await lab.ProbeAsync(0)).Risks, risk => risk.Setting == "max_slot_wal_keep_size");
        for (var i = 0; i < 4; i++)
        {
            await lab.Topology.Primary.ExecuteAsync(
                "SELECT pg_logical_emit_message(false, 'x', repeat('x', 9000000)); SELECT pg_switch_wal()",
                Cancelled
            );
        }
        var risk = Assert.Single((await lab.ProbeAsync(0)).Risks, risk => risk.Setting == "max_slot_wal_keep_size");
        Assert.Matches(@"No client uses the slot 'gone', which keeps \d+ MB", risk.Risk);
    }

    private static async Task MoveAsync(EngineLab lab, int standby, int source)
    {
        await using var session = await lab.OpenAsync(standby);
        await session.RepointAsync(lab.Key(source), new RepointOptions(), Cancelled);
        await session.StartReplicationAsync(Cancelled);
    }

    private static async Task SlotsAsync(EngineLab lab, int node, string expected)
    {
        var found = "";
        try
        {
            await EngineLab.EventuallyAsync(expected, async () =>
                expected
                == (
                    found = await lab
                        .Topology.Nodes[node]
                        .QueryAsync<string>(
                            "SELECT coalesce(string_agg(slot_name || CASE WHEN active THEN '' ELSE ' idle' END, ', ' ORDER BY slot_name), '') FROM pg_replication_slots",
                            Cancelled
                        ) ?? ""
                )
            );
        }
        catch (TimeoutException)
        {
            Assert.Equal(expected, found);
        }
    }
}
