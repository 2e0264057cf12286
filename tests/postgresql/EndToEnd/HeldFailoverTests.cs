using Ham4Db.Core.Planning;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>Failovers to standbys that are paused, delayed or busy with their archive.</summary>
public sealed class HeldFailoverTests
{
    private static readonly PostgreSqlTopologyOptions Servers = new() { Layout = new TopologyLayout([-1, 0, 0]) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static bool RunsAll => Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1";

    [Fact]
    public async Task A_paused_candidate_fetches_what_only_a_delayed_standby_has_received()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Servers);
        var (primary, paused, delayed) = (fleet.Topology.Primary, fleet.Topology.Nodes[1], fleet.Topology.Nodes[2]);
        await delayed.ReconfigureAsync("recovery_min_apply_delay", "1h");
        await paused.RunAsync("SELECT pg_wal_replay_pause()");
        await primary.RunAsync("INSERT INTO writes VALUES (1, 'both')");
        await paused.WaitForStartupAsync("RecoveryPause");
        await primary.RunAsync(
            "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_replication WHERE application_name = 'n2'"
        );
        await primary.RunAsync("INSERT INTO writes VALUES (2, 'only delayed')");
        await delayed.WaitUntilReceivedAsync(primary);
        primary.Kill();

        var recovery = await fleet.WaitForRecoveryAsync();

        Assert.True(
            recovery.Successor == fleet.Key(1) && recovery.LostReplicas.Count == 0,
            await fleet.DescribeAsync()
        );
        await paused.WaitForRowAsync(2);
        await paused.RunAsync("INSERT INTO writes VALUES (3, 'new timeline')");
        await delayed.ReconfigureAsync("recovery_min_apply_delay", "0");
        await delayed.WaitForRowAsync(3);
    }

    [Fact]
    public Task An_archive_that_is_slower_than_the_retry_interval_does_not_prevent_a_failover() =>
        FailOverAsync("restore_command", "sleep 0.3; false");

    [Fact(SkipUnless = nameof(RunsAll), Skip = "Set HAM4DB_ALL_TESTS=1 to run it.")]
    public Task A_promotion_that_outlasts_its_timeout_is_awaited() => FailOverAsync("recovery_end_command", "sleep 35");

    [Fact(SkipUnless = nameof(RunsAll), Skip = "Set HAM4DB_ALL_TESTS=1 to run it.")]
    public async Task A_delayed_standby_that_cannot_reconnect_is_no_sign_of_life_of_a_hung_primary()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Servers with
            {
                SynchronousStandbyNames = "n2",
                ExtraSettings = ["wal_receiver_timeout = 15s"],
            },
            options => options with { DataLossPolicy = DataLossPolicy.Require, HangToleranceMilliseconds = 10_000 }
        );
        await fleet.Topology.Nodes[2].ReconfigureAsync("recovery_min_apply_delay", "1h");
        await fleet.Topology.Primary.RunAsync("INSERT INTO writes VALUES (1, 'delayed')");
        await fleet.Topology.Nodes[2].WaitForStartupAsync("RecoveryApplyDelay");
        fleet.Topology.Primary.Hang();

        Assert.Equal(fleet.Key(1), (await fleet.WaitForRecoveryAsync()).Successor);
    }

    [Theory(SkipUnless = nameof(RunsAll), Skip = "Set HAM4DB_ALL_TESTS=1 to run it.")]
    [InlineData(DataLossPolicy.Prefer), InlineData(DataLossPolicy.Require)]
    public async Task The_archive_of_an_older_copy_that_returns_causes_no_silent_loss(DataLossPolicy policy)
    {
        string[] archive = ["archive_mode = on", "archive_command = 'cp %p ../%f.part && mv ../%f.part ../%f'"];
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Servers with
            {
                Layout = new TopologyLayout([-1, 0]),
                SynchronousStandbyNames = "n2",
                ExtraSettings = archive,
            },
            options => options with { DataLossPolicy = policy }
        );
        var (primary, standby) = (fleet.Topology.Primary, fleet.Topology.Nodes[1]);
        var folder = Path.GetDirectoryName(await primary.QueryAsync<string>("SHOW data_directory", Cancelled));
        await standby.ReconfigureAsync(
            "restore_command",
            $"for i in $(seq 600); do [ -e {folder}/go ] && break; sleep 0.1; done; cp {folder}/%f %p"
        );
        await standby.RunAsync("SELECT pg_wal_replay_pause()");
        await primary.RunAsync("INSERT INTO writes VALUES (1, 'before')");
        await standby.WaitForStartupAsync("RecoveryPause");
        await primary.RunAsync("SELECT pg_switch_wal()");
        var copy = await DataCopy.TakeAsync(primary, Cancelled);
        await primary.RunAsync("INSERT INTO writes SELECT generate_series(2, 500), 'lost'");
        primary.Kill();
        await standby.WaitForStartupAsync("RestoreCommand");

        copy.Restore();
        await primary.StartAsync(Cancelled);
        var segment = await primary.QueryAsync<string>("SELECT pg_walfile_name(pg_switch_wal())", Cancelled);
        await primary.WaitUntilAsync($"(SELECT last_archived_wal FROM pg_stat_archiver) >= '{segment}'");
        await File.WriteAllTextAsync($"{folder}/go", "", Cancelled);

        var recovery = await fleet.WaitForRecoveryAsync();
        var isReported =
            policy == DataLossPolicy.Require
                ? recovery.Successor is null
                    && recovery.Errors.Any(error => error.Contains("stays read-only", StringComparison.Ordinal))
                : recovery is { Successor: not null, Plan.Loss.Verdict: LossVerdict.Possible };
        Assert.True(isReported, await fleet.DescribeAsync());
    }

    private static async Task FailOverAsync(string setting, string command)
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Servers);
        var standbys = fleet.Topology.Nodes.Skip(1).ToList();
        await Task.WhenAll(standbys.Select(node => node.ReconfigureAsync(setting, command)));
        fleet.Topology.Primary.Kill();

        await fleet.WaitForAsync(
            "the failover has ended",
            async () => (await fleet.StateAsync()).LastRecovery is not null,
            TimeSpan.FromMinutes(2)
        );
        var recovery = await fleet.WaitForRecoveryAsync();

        Assert.True(recovery is { Successor: not null, LostReplicas: [] }, await fleet.DescribeAsync());
        await fleet.Node(recovery.Successor!.Value).RunAsync("INSERT INTO writes VALUES (1, 'after')");
        await Task.WhenAll(standbys.Select(node => node.WaitForRowAsync(1)));
    }
}
