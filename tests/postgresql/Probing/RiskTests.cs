using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Probing;

/// <summary>Settings that lose rows, or keep a failover from happening.</summary>
public sealed class RiskTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_server_that_is_set_well_has_none()
    {
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new TopologyLayout([-1, 0]), ExtraSettings = ["fsync = on"] }
        );
        Assert.Empty((await lab.ProbeAsync(0)).Risks);
        Assert.Empty((await lab.ProbeAsync(1)).Risks);
    }

    [Fact]
    public async Task A_role_whose_commits_do_not_wait_is_noticed()
    {
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new TopologyLayout([-1, 0]), SynchronousStandbyNames = "n2" }
        );
        Assert.False((await lab.ProbeAsync(0)).SemiSync.GoesOnAlone);

        await lab.Topology.Primary.ExecuteAsync(
            $"ALTER ROLE {PostgreSqlAccounts.AppUser} SET synchronous_commit = local",
            Cancelled
        );

        Assert.True((await lab.ProbeAsync(0)).SemiSync.GoesOnAlone);
    }

    [Fact]
    public async Task What_is_set_badly_is_told()
    {
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Layout = new TopologyLayout([-1, 0]),
                SynchronousStandbyNames = "n2",
                ExtraSettings = ["full_page_writes = off", "synchronous_commit = local", "wal_keep_size = 0"],
            }
        );
        await lab.Topology.Primary.ExecuteAsync(
            $"ALTER ROLE {PostgreSqlAccounts.AppUser} SET default_transaction_read_only = off",
            Cancelled
        );
        var risks = (await lab.ProbeAsync(0)).Risks;
        Assert.Equal(
            [
                ("fsync", "off"),
                ("full_page_writes", "off"),
                ("synchronous_commit", "local"),
                ("wal_keep_size", "0"),
                ("default_transaction_read_only", "off"),
            ],
            risks.Select(risk => (risk.Setting, risk.Value))
        );
        Assert.Contains("n2 streams without a slot", risks[3].Risk, StringComparison.Ordinal);
        Assert.Contains($"off for {PostgreSqlAccounts.AppUser}", risks[4].Risk, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_has_no_room_for_another_standby_is_told()
    {
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new TopologyLayout([-1]), ExtraSettings = ["max_wal_senders = 1"] }
        );
        Assert.DoesNotContain((await lab.ProbeAsync(0)).Risks, risk => risk.Setting == "max_wal_senders");
        using var archiving = lab.Consume(0, "pg_receivewal", "-D", lab.Topology.Primary.SocketFolder);
        await EngineLab.EventuallyAsync("it is told", async () =>
            (await lab.ProbeAsync(0)).Risks.Any(risk => risk is { Setting: "max_wal_senders", Value: "1" })
        );
    }

    [Fact]
    public async Task A_server_that_lets_nobody_change_its_settings_is_told_and_says_so_when_it_is_to_change()
    {
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Version = 17,
                Layout = new TopologyLayout([-1]),
                ExtraSettings = ["allow_alter_system = off"],
            }
        );
        Assert.Contains((await lab.ProbeAsync(0)).Risks, risk =>
            risk is { Setting: "allow_alter_system", Value: "off" }
        );
        await using var session = await lab.OpenAsync(0);
        var refused = await Assert.ThrowsAsync<InstanceOperationException>(() =>
            session.SetReadOnlyAsync(readOnly: true, Cancelled)
        );
        Assert.Contains("ALTER SYSTEM is not allowed", refused.Message, StringComparison.Ordinal);
    }
}
