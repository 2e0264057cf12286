using Ham4Db.Core.Analysis;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>Clusters with the signs of another high-availability manager.</summary>
public sealed class OtherManagerTests
{
    private static readonly PostgreSqlTopologyOptions Servers = new() { Layout = new TopologyLayout([-1, 0]) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_privileged_session_is_a_sign()
    {
        await using var lab = await EngineLab.StartAsync(Servers with { Layout = new TopologyLayout([-1]) });
        await lab.Topology.Primary.RunAsync("CREATE ROLE guest LOGIN PASSWORD 'guest'");
        await using var client = await lab.ConnectAsync(0, "guest", "guest");
        await using var rename = client.CreateCommand();
        rename.CommandText = "SET application_name = 'Patroni'";
        await rename.ExecuteNonQueryAsync(Cancelled);
        Assert.Equal("", (await lab.ProbeAsync(0)).OtherManager);

        await lab.Topology.Primary.RunAsync("ALTER ROLE guest SUPERUSER");
        Assert.Equal("Patroni", (await lab.ProbeAsync(0)).OtherManager);

        rename.CommandText = "SET application_name = 'repmgr'";
        await rename.ExecuteNonQueryAsync(Cancelled);
        Assert.Equal("", (await lab.ProbeAsync(0)).OtherManager);

        rename.CommandText = "SET application_name = 'repmgrd'";
        await rename.ExecuteNonQueryAsync(Cancelled);
        Assert.Equal("repmgr", (await lab.ProbeAsync(0)).OtherManager);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_dead_primary_is_replaced_only_if_the_signs_are_declared_leftovers(bool areLeftovers)
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Servers,
            options => options with { IgnoreOtherManagerClusterFilters = [areLeftovers ? "*" : "alias=other"] },
            prepare: "SELECT pg_create_physical_replication_slot('pgautofailover_standby_2')"
        );
        fleet.Topology.Primary.Kill();

        if (areLeftovers)
        {
            Assert.Equal(fleet.Key(1), (await fleet.WaitForRecoveryAsync()).Successor);
            return;
        }

        await fleet.WaitForAsync("the failure is left to the other manager", async () =>
            (await fleet.Store.Clusters.FindAsync(fleet.ClusterId, Cancelled))!.Findings.Any(finding =>
                finding is { Code: AnalysisCode.DeadPrimary, Action: FindingAction.Detect }
                && finding.Description.Contains("pg_auto_failover", StringComparison.Ordinal)
            )
        );
        Assert.True(await fleet.StateAsync() is { ActiveRecovery: null, LastRecovery: null });
    }
}
