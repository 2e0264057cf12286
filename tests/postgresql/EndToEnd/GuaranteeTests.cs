using System.Diagnostics;
using Ham4Db.Core.Planning;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>The promises of docs/rules.md, on three PostgreSQL servers.</summary>
public sealed class GuaranteeTests
{
    private static readonly PostgreSqlTopologyOptions Servers = new() { Layout = TopologyLayout.ThreeNodes };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_promotion_that_times_out_and_happens_later_leaves_one_writable_server()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Servers with
            {
                ExtraSettings = ["recovery_end_command = 'sleep 20'"],
            }
        );
        var candidate = fleet.Topology.Nodes[1];
        await using var checker = new WritableChecker(fleet.Topology.Nodes);

        Assert.Equal(fleet.Key(1), (await fleet.SwitchOverAsync(fleet.Key(1))).Successor);
        await fleet.WaitForAsync("the promotion has happened", async () =>
            !await candidate.QueryAsync<bool>("SELECT pg_is_in_recovery()", Cancelled)
        );
        await Task.Delay(TimeSpan.FromSeconds(3), Cancelled);

        await checker.StopAsync();
        Assert.Equal(1, checker.MaxSimultaneouslyWritable);
        Assert.Equal(
            "on",
            await fleet.Topology.Primary.QueryAsync<string>("SHOW default_transaction_read_only", Cancelled)
        );
    }

    [Fact]
    public async Task Require_promotes_no_asynchronous_standby_after_the_synchronous_one_was_lost_with_the_primary()
    {
        // Without a quorum, so that only the proof about the acknowledger prevents the promotion.
        await using var fleet = await PostgreSqlFleet.StartAsync(Servers with { SynchronousStandbyNames = "n2" }, o =>
            o with
            {
                DataLossPolicy = DataLossPolicy.Require,
                FailoverQuorum = "any",
            }
        );

        fleet.Topology.Nodes[1].Hang();
        fleet.Topology.Primary.Kill();
        fleet.Topology.Nodes[1].Kill();

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Null(recovery.Successor);
        Assert.Contains(recovery.Errors, error => error.Contains("may hold the only copy", StringComparison.Ordinal));
        Assert.True(await fleet.Topology.Nodes[2].QueryAsync<bool>("SELECT pg_is_in_recovery()", Cancelled));
    }

    [Fact]
    public async Task A_standby_with_several_hosts_in_its_conninfo_belongs_to_the_one_that_it_streams_from()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Servers, o => o with { InstancePollSeconds = 1 });
        var standby = fleet.Topology.Nodes[2];
        var account = $"user={PostgreSqlAccounts.ReplicationUser} password={PostgreSqlAccounts.ReplicationPassword}";
        var hosts = $"host={fleet.Key(1).Host},{fleet.Key(0).Host} port={fleet.Key(1).Port},{fleet.Key(0).Port}";
        await standby.ExecuteAsync(
            $"ALTER SYSTEM SET primary_conninfo = '{hosts} {account} target_session_attrs=read-write'",
            Cancelled
        );
        await standby.ExecuteAsync("SELECT pg_reload_conf()", Cancelled);
        await Task.Delay(TimeSpan.FromSeconds(3), Cancelled);

        await fleet.WaitForAsync("both stream from the primary", async () =>
            (await fleet.MembersAsync()).Count(m =>
                m.Snapshot.Replication is { IsConnected: true } channel && channel.Source == fleet.Key(0)
            ) == 2
        );
        fleet.Topology.Primary.Kill();

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.True(recovery is { Successor: not null, Replicas.Count: 2 }, await fleet.DescribeAsync());
    }

    [Fact]
    public async Task Require_waits_for_a_restarted_standby_that_has_not_replayed_what_it_acknowledged()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Servers with { SynchronousStandbyNames = "n2" }, o =>
            o with
            {
                DataLossPolicy = DataLossPolicy.Require,
                InstancePollSeconds = 60,
                HangToleranceMilliseconds = 10_000,
            }
        );
        var delayed = fleet.Topology.Nodes[1];
        await delayed.ExecuteAsync("ALTER SYSTEM SET recovery_min_apply_delay = '1h'", Cancelled);
        await delayed.ExecuteAsync("SELECT pg_reload_conf()", Cancelled);
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        await fleet.Topology.Primary.ExecuteAsync("INSERT INTO writes VALUES (1, 'delayed')", Cancelled);

        delayed.Hang();
        fleet.Topology.Primary.Kill();
        delayed.Kill();
        await delayed.StartAsync(Cancelled);

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Null(recovery.Successor);
        Assert.Contains(recovery.Errors, error => error.Contains("has not replayed its WAL", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_crash_recovery_after_a_killed_backend_causes_no_failover()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Servers, o =>
            o with
            {
                HangToleranceMilliseconds = 60_000,
            }
        );
        var primary = fleet.Topology.Primary;
        await primary.ExecuteAsync(
            "INSERT INTO writes SELECT g, 'replay' FROM generate_series(1, 200000) g",
            Cancelled
        );

        await using (var victim = await primary.OpenAsync(Cancelled))
        {
            using var backend = Process.GetProcessById(victim.ProcessID);
            backend.Kill();
        }

        await Task.Delay(TimeSpan.FromSeconds(3), Cancelled);
        await fleet.WaitForFollowersAsync(fleet.Key(0), 1, 2);
        Assert.Contains(
            "automatic recovery in progress",
            await File.ReadAllTextAsync(primary.LogPath, Cancelled),
            StringComparison.Ordinal
        );
        Assert.Null((await fleet.StateAsync()).LastRecovery);
    }
}
