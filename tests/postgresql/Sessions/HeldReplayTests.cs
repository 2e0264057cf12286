using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

/// <summary>Standbys whose startup process does not act on a new setting.</summary>
public sealed class HeldReplayTests
{
    private static readonly PostgreSqlTopologyOptions Servers = new() { Layout = new TopologyLayout([-1, 0, 0]) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_delayed_standby_leaves_its_source_immediately_and_follows_the_new_one_later()
    {
        await using var lab = await EngineLab.StartAsync(Servers);
        var (primary, delayed) = (lab.Topology.Primary, lab.Topology.Nodes[2]);
        await delayed.ReconfigureAsync("recovery_min_apply_delay", "1h");
        await primary.RunAsync("INSERT INTO writes VALUES (1, 'delayed')");
        await delayed.WaitForStartupAsync("RecoveryApplyDelay");
        var settings = await delayed.QueryAsync<string>("SHOW primary_conninfo", Cancelled);
        await delayed.ReconfigureAsync("primary_conninfo", $"{settings} port={lab.Key(1).Port}");
        Assert.Equal(lab.Key(0), (await lab.ProbeAsync(2)).Replication!.Source);

        await using var session = await lab.OpenAsync(2);
        await session.StopReplicationAsync(Cancelled);
        await session.RepointAsync(lab.Key(1), new RepointOptions(), Cancelled);
        await session.StartReplicationAsync(Cancelled);

        await primary.WaitUntilAsync("(SELECT count(*) FROM pg_stat_replication) = 1");
        Assert.Equal(0, await delayed.QueryAsync<long>("SELECT count(*) FROM writes", Cancelled));
        await delayed.ReconfigureAsync("recovery_min_apply_delay", "0");
        await delayed.WaitUntilAsync($"(SELECT sender_port FROM pg_stat_wal_receiver) = {lab.Key(1).Port}");
    }

    [Fact]
    public async Task A_pause_for_a_setting_that_is_too_low_is_explained_and_not_resumed()
    {
        await using var lab = await EngineLab.StartAsync(Servers with { Layout = new TopologyLayout([-1, 0]) });
        var (primary, standby) = (lab.Topology.Primary, lab.Topology.Nodes[1]);
        await primary.RunAsync("ALTER SYSTEM SET max_connections = 321");
        await primary.RestartAsync(Cancelled);
        await standby.WaitForStartupAsync("RecoveryPause");
        primary.Kill();

        await using var session = await lab.OpenAsync(1);
        var refusal = await Assert.ThrowsAsync<InstanceOperationException>(() =>
            session.StartReplicationAsync(Cancelled)
        );

        Assert.Contains("max_connections", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(
            "max_connections",
            (await lab.ProbeAsync(1)).Replication!.ApplierError,
            StringComparison.Ordinal
        );
    }
}
