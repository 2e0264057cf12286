using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>Settings with which a standby streams today, and which matter only after a promotion.</summary>
public sealed class LatentSettingTests
{
    private static readonly PostgreSqlTopologyOptions Synchronous = new()
    {
        Layout = TopologyLayout.ThreeNodes,
        SynchronousStandbyNames = "ANY 1 (*)",
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_standby_gets_a_changed_password_only_when_the_source_accepts_it()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Synchronous, options =>
            options with
            {
                PostgreSQLReplicationUser = PostgreSqlAccounts.ReplicationUser,
                PostgreSQLReplicationPassword = "rotated",
            }
        );
        Assert.Contains("primary_conninfo", await fleet.WaitForAuditAsync("reconcile"), StringComparison.Ordinal);
        await Task.Delay(TimeSpan.FromSeconds(2), Cancelled);
        foreach (var standby in fleet.Topology.Nodes.Skip(1))
        {
            Assert.DoesNotContain(
                "rotated",
                await standby.QueryAsync<string>("SHOW primary_conninfo", Cancelled),
                StringComparison.Ordinal
            );
        }

        await fleet.Topology.Primary.ExecuteAsync("ALTER ROLE repl PASSWORD 'rotated'", Cancelled);
        fleet.Topology.Primary.Kill();

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.True(recovery.Result == RecoveryResult.Succeeded, await fleet.DescribeAsync());
        await fleet.Node(recovery.Successor!.Value).ExecuteAsync("INSERT INTO writes VALUES (1, 'a')", Cancelled);
    }

    [Fact]
    public async Task Standbys_that_stay_on_their_timeline_do_not_count_as_acknowledgers()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Synchronous with
            {
                ExtraSettings = ["recovery_target_timeline = 'current'"],
            }
        );

        await AssertBlockIsForecastAsync(fleet);
    }

    [Fact]
    public async Task A_list_on_the_command_line_cannot_degrade_and_does_not_fail_the_promotion()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Synchronous with
            {
                Layout = new TopologyLayout([-1, 0]),
            },
            options => options with { InstancePollSeconds = 1 }
        );
        var standby = fleet.Topology.Nodes[1];
        standby.Arguments = ["-c", "synchronous_standby_names=n1,n2"];
        await standby.RestartAsync(Cancelled);
        await fleet.WaitForAsync("the standby is back", async () =>
            (await fleet.MembersAsync()).Any(member =>
                member.Snapshot.SemiSync is { FixedStandbyNames: not null, ReplicaActive: true }
            )
        );
        await fleet.SetDesiredAsync("""{"whenTooFew":"degrade"}""");

        await AssertBlockIsForecastAsync(fleet);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_needed_acknowledger_proves_its_password_file_before_writes_stop(bool matchesCandidate)
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Synchronous);
        var (primary, sibling) = (fleet.Topology.Primary, fleet.Topology.Nodes[2]);
        var file = Path.Combine(sibling.Folder, "passfile");
        var port = matchesCandidate ? "*" : $"{primary.Port}";
        await File.WriteAllTextAsync(file, $"*:{port}:*:repl:{PostgreSqlAccounts.ReplicationPassword}\n", Cancelled);
        fleet.Topology.GiveToServers(file);
        await sibling.ReconfigureAsync(
            "primary_conninfo",
            $"host={primary.Host} port={primary.Port} user=repl application_name=moved passfile={file}"
        );
        await primary.WaitUntilAsync(
            "(SELECT sync_state = 'quorum' FROM pg_stat_replication WHERE application_name = 'moved')"
        );

        await fleet.SwitchOverAsync(fleet.Key(1));

        await fleet.Topology.Nodes[matchesCandidate ? 1 : 0].RunAsync("INSERT INTO writes VALUES (1, 'a')");
        await sibling.WaitForRowAsync(1);
    }

    [Fact]
    public async Task A_failing_archiver_is_reported_until_it_succeeds()
    {
        await using var lab = await EngineLab.StartAsync(
            new()
            {
                Layout = new TopologyLayout([-1]),
                ExtraSettings = ["archive_mode = on", "archive_command = 'false'"],
            }
        );
        await lab.Topology.Primary.RunAsync("INSERT INTO writes VALUES (1, 'a'); SELECT pg_switch_wal()");
        await EngineLab.EventuallyAsync("it is reported", IsReportedAsync);

        await lab.Topology.Primary.ReconfigureAsync("archive_command", "true");
        await lab.Topology.Primary.RunAsync("INSERT INTO writes VALUES (2, 'a'); SELECT pg_switch_wal()");
        await EngineLab.EventuallyAsync("the report ends", async () => !await IsReportedAsync());

        async Task<bool> IsReportedAsync() => (await lab.ProbeAsync(0)).Risks.Any(risk => risk.Setting == "archiver");
    }

    private static async Task AssertBlockIsForecastAsync(PostgreSqlFleet fleet)
    {
        await fleet.WaitForAsync("the forecast names the block", async () =>
            await fleet.Store.Clusters.FindAsync(fleet.ClusterId, Cancelled) is { Outlook.BlocksCommits: true }
        );

        fleet.Topology.Primary.Kill();

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal(RecoveryResult.Degraded, recovery.Result);
        Assert.Contains(recovery.Errors, error => error.Contains("0 acknowledge them", StringComparison.Ordinal));
    }
}
