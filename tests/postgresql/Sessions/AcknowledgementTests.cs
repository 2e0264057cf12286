using Ham4Db.Engines.PostgreSql.Sessions;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

/// <summary>Whom commits of a primary wait for.</summary>
public sealed class AcknowledgementTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_list_that_is_set_stays_and_one_with_the_server_itself_gets_its_standbys()
    {
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Layout = new TopologyLayout([-1, 0, 0]),
                SynchronousStandbyNames = "FIRST 1 (n3)",
            }
        );
        await using var session = await lab.OpenAsync(0);
        await session.SetSemiSyncSourceAsync(enabled: true, Cancelled);
        Assert.Equal("FIRST 1 (n3)", await NamesAsync(lab));
        await SetAsync(lab, "ANY 1 (n1, n7)");
        await session.SetSemiSyncSourceAsync(enabled: true, Cancelled);
        Assert.Equal("""ANY 1 ("n7", "n2", "n3")""", await NamesAsync(lab));
        await session.SetSemiSyncWaitCountAsync(2, Cancelled);
        Assert.StartsWith("ANY 2 (", await NamesAsync(lab), StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_rejoins_under_another_name_counts_where_commits_would_wait_for_nobody_else()
    {
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Layout = new TopologyLayout([-1, 0, 0]),
                SynchronousStandbyNames = "ANY 1 (n2, n3)",
            }
        );
        await using var session = (PostgreSqlSession)await lab.OpenAsync(0);
        await session.AdmitAsync("node-4", Cancelled);
        Assert.Equal("ANY 1 (n2, n3)", await NamesAsync(lab));
        await SetAsync(lab, "ANY 1 (n9)");
        await session.AdmitAsync("node-4", Cancelled);
        await session.AdmitAsync("node-4", Cancelled);
        Assert.Equal("""ANY 1 ("n9", "node-4")""", await NamesAsync(lab));
    }

    private static Task<string?> NamesAsync(EngineLab lab) =>
        lab.Topology.Primary.QueryAsync<string>("SHOW synchronous_standby_names", Cancelled);

    private static async Task SetAsync(EngineLab lab, string names)
    {
        await lab.Topology.Primary.ExecuteAsync($"ALTER SYSTEM SET synchronous_standby_names = '{names}'", Cancelled);
        await lab.Topology.Primary.ExecuteAsync("SELECT pg_reload_conf()", Cancelled);
        await EngineLab.EventuallyAsync("it is read", async () => await NamesAsync(lab) == names);
    }
}
