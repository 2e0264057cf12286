using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>The desired durability, and commits after a failover, on PostgreSQL.</summary>
public sealed class DesiredStateTests
{
    private const string Write = "INSERT INTO writes VALUES (1, 'committed')";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_primary_that_may_degrade_commits_without_its_standby_and_gets_its_list_back()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new TopologyLayout([-1, 0]), SynchronousStandbyNames = "n2" },
            options => options with { InstancePollSeconds = 1 }
        );
        await fleet.WaitForDesiredAsync("it has the list", desired => desired.Durability.StandbyNames == "n2");
        await fleet.SetDesiredAsync("""{"whenTooFew":"degrade"}""");
        var (primary, standby) = (fleet.Topology.Primary, fleet.Topology.Nodes[1]);

        standby.Kill();
        await primary.ExecuteAsync(Write, Cancelled).WaitAsync(TimeSpan.FromSeconds(20), Cancelled);

        await standby.StartAsync(Cancelled);
        await fleet.WaitForAsync("commits wait again", async () =>
            await primary.QueryAsync<string>("SHOW synchronous_standby_names", Cancelled) == "FIRST 1 (\"n2\")"
        );
    }

    [Fact]
    public async Task A_report_that_holds_up_the_only_acknowledger_is_ended()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Layout = TopologyLayout.ThreeNodes,
                SynchronousStandbyNames = "ANY 1 (*)",
                ExtraSettings = ["max_standby_streaming_delay = -1"],
            }
        );
        await using var report = WriterOptions.PostgreSql.Connection(fleet.Key(2).Host, fleet.Key(2).Port);
        await report.OpenAsync(Cancelled);
        await using var command = report.CreateCommand();
        command.CommandText = "BEGIN; SELECT count(*) FROM writes";
        await command.ExecuteNonQueryAsync(Cancelled);
        await fleet.Topology.Primary.ExecuteAsync("ALTER TABLE writes ADD note text", Cancelled);

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();

        Assert.True(recovery.Result == RecoveryResult.Succeeded, await fleet.DescribeAsync());
        var commit = fleet.Node(recovery.Successor!.Value).ExecuteAsync(Write, Cancelled);
        await commit.WaitAsync(TimeSpan.FromSeconds(5), Cancelled);
    }

    [LongFact]
    public async Task A_primary_that_accepts_no_new_connections_gets_a_finding()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            new PostgreSqlTopologyOptions { Layout = TopologyLayout.ThreeNodes },
            options => options with { InstancePollSeconds = 1, RecoverMasterClusterFilters = [] }
        );
        await fleet.WaitForDesiredAsync("it is learned", desired => desired.Primary is not null);
        await Task.Delay(TimeSpan.FromSeconds(2), Cancelled);

        using var smartShutdown = System.Diagnostics.Process.Start("kill", ["-TERM", $"{fleet.Topology.Primary.Pid}"]);

        await fleet.WaitForAsync("the primary is reported", async () =>
            (await fleet.Store.Clusters.FindAsync(fleet.ClusterId, Cancelled))!.Findings.Any(finding =>
                finding.Description.Contains("accepts no new ones", StringComparison.Ordinal)
            )
        );
    }

    [LongFact]
    public async Task A_standby_that_missed_a_takeover_replays_nothing_more_of_the_old_primary_and_follows_the_new()
    {
        var servers = new PostgreSqlTopologyOptions { Layout = TopologyLayout.ThreeNodes, UseSlots = true };
        await using var fleet = await PostgreSqlFleet.StartAsync(servers);
        var absent = fleet.Topology.Nodes[2];
        absent.Kill();
        await fleet.PostAsync($"instances/{fleet.Key(2)}/downtime", """{"reason":"disk"}""");

        Assert.True((await fleet.SwitchOverAsync(fleet.Key(1))).IsSuccessful);
        await fleet.Topology.Primary.ExecuteAsync("CHECKPOINT", Cancelled);
        await absent.StartAsync(Cancelled);

        await fleet.WaitForFollowersAsync(fleet.Key(1), 2);
    }
}
