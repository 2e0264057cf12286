using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>The desired state, the reconciler and the observe-only mode on real servers.</summary>
public sealed class DesiredStateTests
{
    private const string Write = "INSERT INTO ham4db_demo.writes (id, token) VALUES (1, 'committed')";

    private static readonly TopologyOptions TwoServers = new() { Layout = new TopologyLayout([-1, 0]) };
    private static readonly TopologyOptions ThreeServers = new() { Layout = TopologyLayout.ThreeNodes };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_replica_gets_its_settings_back_after_a_restart_and_keeps_what_an_operator_changes()
    {
        await using var fleet = await Fleet.StartAsync(ThreeServers, Quickly, Cancelled);
        await fleet.WaitForDesiredAsync("both replicas are in it", desired => desired.Members.Count == 2);
        var replica = fleet.Server(1);
        // Start times come in whole seconds, so two starts within one second look the same.
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        await replica.AddSettingsAsync(["rpl-semi-sync-slave-enabled=OFF"], Cancelled);

        await replica.RestartAsync(readOnly: false, Cancelled);
        await fleet.WaitForAsync("it is read-only and acknowledges", () =>
            replica.QueryAsync<bool>("SELECT @@read_only AND @@rpl_semi_sync_slave_enabled", Cancelled)
        );
        await fleet.WaitForDesiredAsync("the restart is dealt with", desired =>
            desired.Find(fleet.Key(1))!.Seen is { Restarts: 1, IsReadOnly: true, Acknowledges: true }
        );

        await replica.ExecuteAsync("SET GLOBAL read_only = OFF", Cancelled);
        await fleet.WaitForDesiredAsync("the change is adopted", desired => !desired.Find(fleet.Key(1))!.IsReadOnly);
        Assert.False(await replica.QueryAsync<bool>("SELECT @@read_only", Cancelled));
    }

    [Fact]
    public async Task A_receiver_that_connected_without_semi_sync_is_reconnected_for_it()
    {
        await using var fleet = await Fleet.StartAsync(TwoServers with { SemiSync = false }, Quickly, Cancelled);
        await fleet.Server(1).ExecuteAsync("SET GLOBAL rpl_semi_sync_slave_enabled = ON", Cancelled);

        await fleet.SetDesiredAsync("""{"acknowledgers":1}""");

        await fleet.WaitForAsync("the replica acknowledges", async () =>
            (await fleet.MembersAsync()).Exists(m =>
                m.Snapshot.SemiSync is { SourceEnabled: true, ConnectedReplicas: 1 }
            )
        );
    }

    [Fact]
    public async Task A_successor_gets_the_durability_of_the_cluster_and_a_setting_that_stops_writes_is_reported()
    {
        await using var fleet = await Fleet.StartAsync(ThreeServers, Quickly, Cancelled);
        await fleet.WaitForDesiredAsync("it has the timeout", desired => desired.Durability.Safety is not null);
        foreach (var replica in fleet.Topology.Servers.Skip(1))
        {
            await replica.ExecuteAsync(
                "SET GLOBAL rpl_semi_sync_master_timeout = 500, GLOBAL rpl_semi_sync_master_wait_point = AFTER_COMMIT, GLOBAL tx_read_only = ON",
                Cancelled
            );
        }

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();

        Assert.Contains(recovery.Errors, error => error.StartsWith("tx_read_only is ON", StringComparison.Ordinal));
        var settings = "SELECT CONCAT(@@rpl_semi_sync_master_timeout, ' ', @@rpl_semi_sync_master_wait_point)";
        Assert.Equal(
            "3600000 AFTER_SYNC",
            await fleet.Server(recovery.Successor!.Value).QueryAsync<string>(settings, Cancelled)
        );
    }

    [Fact]
    public async Task A_takeover_keeps_the_durability_that_an_operator_set_a_moment_before()
    {
        await using var fleet = await Fleet.StartAsync(ThreeServers, cancellationToken: Cancelled);
        await fleet.WaitForDesiredAsync("it is in force", desired =>
            desired.Durability is { Acknowledgers: 1, ConfirmedAtRestart: not null }
        );

        await fleet.Topology.Primary.ExecuteAsync("SET GLOBAL rpl_semi_sync_master_enabled = OFF", Cancelled);
        var outcome = await fleet.SwitchOverAsync(1);

        Assert.True(outcome.IsSuccessful);
        Assert.Empty(outcome.Errors);
        Assert.Equal(0, (await fleet.StateAsync()).Desired.Durability.Acknowledgers);
    }

    [Fact]
    public async Task A_replica_with_an_outdated_password_gets_the_configured_one()
    {
        await using var fleet = await Fleet.StartAsync(ThreeServers, Quickly, Cancelled);

        await fleet
            .Server(1)
            .ExecuteAsync("STOP SLAVE; CHANGE MASTER TO MASTER_PASSWORD='old'; START SLAVE", Cancelled);

        Assert.Contains("refuses the login", await fleet.WaitForAuditAsync("reconcile"), StringComparison.Ordinal);
        await fleet.WaitUntilWellAsync(primary: 0);
    }

    [Fact]
    public async Task With_two_servers_a_failover_that_blocks_commits_is_degraded_and_says_how_to_release_them()
    {
        await using var fleet = await Fleet.StartAsync(TwoServers, Quickly, Cancelled);
        await fleet.WaitForDesiredAsync("commits wait", desired => desired.Durability.Acknowledgers == 1);

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();

        Assert.Equal((RecoveryStatus.Succeeded, RecoveryResult.Degraded), (recovery.Status, recovery.Result));
        Assert.Contains("--acknowledgers 0", Assert.Single(recovery.Errors), StringComparison.Ordinal);
        Assert.Contains("ended degraded", await fleet.WaitForAuditAsync("recovery-ended"), StringComparison.Ordinal);
        var commit = fleet.Server(1).ExecuteAsync(Write, Cancelled);
        await Assert.ThrowsAsync<TimeoutException>(() => commit.WaitAsync(TimeSpan.FromSeconds(1), Cancelled));

        await fleet.SetDesiredAsync("""{"acknowledgers":0}""");
        await commit.WaitAsync(TimeSpan.FromSeconds(20), Cancelled);
    }

    [LongFact]
    public async Task With_two_servers_that_may_degrade_commits_go_on_and_wait_again_when_the_partner_is_back()
    {
        await using var fleet = await Fleet.StartAsync(TwoServers, Quickly, Cancelled);
        await fleet.SetDesiredAsync("""{"whenTooFew":"degrade"}""");
        var (old, successor) = (fleet.Server(0), fleet.Server(1));

        old.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal(RecoveryResult.Degraded, recovery.Result);
        await successor.ExecuteAsync(Write, Cancelled).WaitAsync(TimeSpan.FromSeconds(5), Cancelled);

        await old.RestartAsync(cancellationToken: Cancelled);
        await fleet.WaitForAsync("commits wait again", CommitsWaitAsync);

        old.Kill();
        await fleet.WaitForAsync("commits stop waiting for the dead replica", async () => !await CommitsWaitAsync());
        Assert.Equal(1, (await fleet.StateAsync()).Desired.Durability.Acknowledgers);

        Task<bool> CommitsWaitAsync() => successor.QueryAsync<bool>("SELECT @@rpl_semi_sync_master_enabled", Cancelled);
    }

    [Fact]
    public async Task A_cluster_that_is_only_observed_is_never_changed_and_the_audit_says_what_would_be_done()
    {
        await using var fleet = await Fleet.StartAsync(
            ThreeServers,
            options => Quickly(options) with { ObserveOnlyClusterFilters = ["*"] },
            Cancelled
        );
        using var api = new FleetApi(fleet);
        await fleet.WaitForDesiredAsync("both replicas are in it", desired => desired.Members.Count == 2);

        Assert.Contains("only observed", await api.ErrorAsync($"stop-slave/{api.Path(1)}"), StringComparison.Ordinal);
        await fleet.Server(2).RestartAsync(readOnly: false, Cancelled);
        Assert.Equal($"The replica {fleet.Key(2)} is writable.", await fleet.WaitForAuditAsync("would-repair"));
        fleet.Topology.Primary.Kill();
        Assert.Contains("Promote ", await fleet.WaitForAuditAsync("would-recover"), StringComparison.Ordinal);
        await fleet.WaitForAsync("a manual recovery is refused for that reason", async () =>
            (await api.ErrorAsync($"recover/{api.Path(0)}")).Contains("only observed", StringComparison.Ordinal)
        );

        Assert.Null((await fleet.StateAsync()).LastRecovery);
        Assert.True(await fleet.Server(1).QueryAsync<bool>("SELECT @@read_only", Cancelled));
        Assert.False(await fleet.Server(2).QueryAsync<bool>("SELECT @@read_only", Cancelled));
    }

    private static Ham4DbOptions Quickly(Ham4DbOptions options) => options with { InstancePollSeconds = 1 };
}
