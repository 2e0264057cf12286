using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Functions.Recovery;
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
