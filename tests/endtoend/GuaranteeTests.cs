using System.Net;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>The promises of docs/rules.md, on three asynchronous MariaDB servers.</summary>
public sealed class GuaranteeTests
{
    private static readonly TopologyOptions Servers = new() { Layout = TopologyLayout.ThreeNodes, SemiSync = false };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_witness_of_two_promotes_nobody_until_an_operator_says_so()
    {
        await using var fleet = await Fleet.StartAsync(Servers, o => o with { InstancePollSeconds = 60 }, Cancelled);
        using var api = new FleetApi(fleet);
        fleet.Server(2).Hang();
        fleet.Topology.Primary.Kill();

        await WaitForRefusalAsync(fleet, $"Missing witnesses: {fleet.Key(2)}.");
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(2));

        await api.OkAsync($"recover/{api.Path(0)}");
        Assert.Equal(fleet.Key(1), (await fleet.WaitForRecoveryAsync()).Successor);
    }

    [Fact]
    public async Task An_orderly_restart_within_the_tolerance_causes_no_failover()
    {
        await using var fleet = await Fleet.StartAsync(
            Servers,
            o => o with { HangToleranceMilliseconds = 60_000 },
            Cancelled
        );
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(2));

        await fleet.Topology.Primary.StopAsync(Cancelled);
        await WaitForRefusalAsync(fleet, "is restarting");
        await fleet.Topology.Primary.RestartAsync(readOnly: false, Cancelled);

        await fleet.WaitUntilWellAsync(0);
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(1));
    }

    [LongFact]
    public async Task A_manager_that_starts_during_an_orderly_restart_waits_for_the_primary()
    {
        await using var fleet = await Fleet.StartAsync(
            Servers,
            o => o with { HangToleranceMilliseconds = 60_000 },
            Cancelled
        );
        await fleet.EndHostAsync();
        await fleet.Topology.Primary.StopAsync(Cancelled);
        await fleet.StartHostAsync(Cancelled);

        await WaitForRefusalAsync(fleet, "was already down");
        await fleet.Topology.Primary.RestartAsync(readOnly: false, Cancelled);

        await fleet.WaitUntilWellAsync(0);
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task A_primary_that_died_while_no_manager_ran_is_not_replaced_as_if_nothing_were_lost()
    {
        await using var fleet = await Fleet.StartAsync(
            Servers with
            {
                SemiSync = true,
            },
            o => o with { DataLossPolicy = DataLossPolicy.Require },
            Cancelled
        );
        using var api = new FleetApi(fleet);
        await fleet.EndHostAsync();
        fleet.Topology.Primary.Kill();
        await fleet.StartHostAsync(Cancelled);

        await WaitForRefusalAsync(fleet, "commits that no replica received");
        await api.OkAsync($"recover/{api.Path(0)}");

        Assert.Equal(LossVerdict.Possible, (await fleet.WaitForRecoveryAsync()).Plan!.Loss.Verdict);
    }

    [Fact]
    public async Task No_second_writer_is_promoted_beside_a_replica_that_was_promoted_by_hand()
    {
        await using var fleet = await Fleet.StartAsync(Servers, cancellationToken: Cancelled);
        await fleet.EndHostAsync();
        fleet.Topology.Primary.Kill();
        await fleet.Server(1).ExecuteAsync("STOP SLAVE; SET GLOBAL read_only = OFF", Cancelled);
        await fleet.StartHostAsync(Cancelled);

        await WaitForRefusalAsync(fleet, "an operator may have promoted it");
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(3));
    }

    [Fact]
    public async Task Require_leaves_a_killed_asynchronous_primary_to_an_operator()
    {
        await using var fleet = await Fleet.StartAsync(
            Servers,
            o => o with { DataLossPolicy = DataLossPolicy.Require },
            Cancelled
        );
        using var api = new FleetApi(fleet);
        fleet.Topology.Primary.Kill();

        await WaitForRefusalAsync(fleet, "commits that no replica received");
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(1));

        await api.OkAsync($"recover/{api.Path(0)}");
        Assert.NotNull((await fleet.WaitForRecoveryAsync()).Successor);
    }

    [LongFact]
    public async Task A_delayed_fence_request_does_not_hit_a_primary_that_has_its_role_back()
    {
        await using var fleet = await StartInNamespacesAsync(o => o with { InstancePollSeconds = 1 });
        var old = fleet.Topology.Primary;
        await fleet.Topology.Network!.IsolateAsync(0, Cancelled);
        var successor = (await fleet.WaitForRecoveryAsync()).Successor!.Value;

        // TCP doubles its pauses: it resends the request about 13 s and 26 s after the fence.
        await Task.Delay(TimeSpan.FromSeconds(14), Cancelled);
        await fleet.Topology.Network.HealAsync(Cancelled);
        await fleet.WaitUntilWellAsync(Enumerable.Range(1, 2).Single(server => fleet.Key(server) == successor));
        Assert.Equal(fleet.Key(0), (await fleet.SwitchOverAsync(0)).Successor);

        await old.ExecuteAsync("DO SLEEP(15)", Cancelled);
        Assert.Equal(0, await old.QueryAsync<int>("SELECT @@read_only", Cancelled));
    }

    [LongFact]
    public async Task A_primary_that_restarts_read_only_is_made_writable_each_time()
    {
        await using var fleet = await Fleet.StartAsync(
            Servers,
            o => o with { HangToleranceMilliseconds = 60_000, InstancePollSeconds = 1 },
            Cancelled
        );
        var primary = fleet.Topology.Primary;
        for (var restart = 1; restart <= 2; restart++)
        {
            // A restart shows only against an uptime of some seconds.
            await Task.Delay(TimeSpan.FromSeconds(4), Cancelled);
            await fleet.WaitUntilWellAsync(0);
            await primary.StopAsync(Cancelled);
            await primary.RestartAsync(readOnly: true, Cancelled);
            await fleet.WaitForAsync($"it is writable after restart {restart}", async () =>
                await primary.QueryAsync<int>("SELECT @@read_only", Cancelled) == 0
            );
        }
    }

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task A_restarted_primary_waits_for_its_replicas_again_before_it_is_writable(ServerFlavor flavor)
    {
        await using var fleet = await Fleet.StartAsync(
            Servers with
            {
                Flavor = flavor,
                SemiSync = true,
            },
            o =>
                o with
                {
                    HangToleranceMilliseconds = 60_000,
                    InstancePollSeconds = 1,
                    DataLossPolicy = DataLossPolicy.Require,
                },
            Cancelled
        );
        var primary = fleet.Topology.Primary;
        var setting = flavor == ServerFlavor.MariaDb ? "rpl_semi_sync_master_enabled" : "rpl_semi_sync_source_enabled";
        await Task.Delay(TimeSpan.FromSeconds(4), Cancelled);

        await primary.StopAsync(Cancelled);
        await primary.RestartAsync(readOnly: true, Cancelled);

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.True(
            recovery.Plan is { Kind: RecoveryKind.ReadOnlyPrimary, UsesSemiSync: true },
            await fleet.DescribeAsync()
        );
        Assert.Equal(
            "0 1",
            await primary.QueryAsync<string>($"SELECT CONCAT(@@read_only + 0, ' ', @@{setting} + 0)", Cancelled)
        );
    }

    [Fact]
    public async Task A_primary_that_wakes_while_the_candidate_is_applying_keeps_its_role()
    {
        await using var fleet = await Fleet.StartAsync(Servers, cancellationToken: Cancelled);
        var old = fleet.Topology.Primary;
        await old.ExecuteAsync(
            "CREATE TABLE ham4db_demo.slow (n INT); SET binlog_format = STATEMENT; "
                + $"INSERT INTO ham4db_demo.slow VALUES (SLEEP(IF(@@port = {old.Port}, 0, 120)))",
            Cancelled
        );
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(1));

        old.Hang();
        await fleet.WaitForAsync("the primary is demoted", async () => (await fleet.StateAsync()).Demoted.Count > 0);
        old.Resume();

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Null(recovery.Successor);
        Assert.Empty((await fleet.StateAsync()).Demoted);
        Assert.Equal(0, await old.QueryAsync<int>("SELECT @@read_only", Cancelled));
    }

    [Fact]
    public async Task An_unconfirmed_fence_is_reported_and_the_loss_is_corrected_when_the_primary_returns()
    {
        await using var fleet = await StartInNamespacesAsync(options => options);
        var network = fleet.Topology.Network!;
        await network.IsolateAsync(0, Cancelled);
        var recovery = await fleet.WaitForRecoveryAsync();
        await fleet.AssertSucceededUnfencedAsync(recovery);
        var steps = await fleet.Store.Steps.ListAsync(recovery.Uid, Cancelled);
        Assert.NotEmpty(steps.Single(s => s.Step == RecoveryTimeline.Fence).Error);
        await fleet.WaitForAsync("the finding is not hidden", async () =>
            (await fleet.FindingsAsync()).Any(f =>
                f is { Code: AnalysisCode.FormerPrimaryNotFenced, IsSkippable: false }
            )
        );

        for (var id = 1; id <= 3; id++)
        {
            await fleet.Topology.Primary.ExecuteAsync(
                $"INSERT INTO ham4db_demo.writes (id, token) VALUES ({id}, 'alone')",
                Cancelled
            );
        }

        await network.HealAsync(Cancelled);
        await fleet.WaitForAsync("the loss is known", async () =>
            (await fleet.StateAsync()).LastRecovery!.Plan!.Loss.Verdict == LossVerdict.Known
        );
        var corrected = await fleet.Store.Recoveries.FindAsync(recovery.Uid, Cancelled);
        Assert.StartsWith("3 transactions lost", corrected!.Plan!.Loss.Description, StringComparison.Ordinal);
        Assert.Empty(corrected.Errors);
    }

    [Fact]
    public async Task Require_does_not_replace_a_primary_that_may_still_acknowledge_writes()
    {
        await using var fleet = await StartInNamespacesAsync(o => o with { DataLossPolicy = DataLossPolicy.Require });
        await fleet.Topology.Network!.IsolateAsync(0, Cancelled);

        await WaitForRefusalAsync(fleet, "may still acknowledge writes");
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(2));
    }

    [Fact]
    public async Task An_operator_can_accept_a_diverged_primary_once_its_successor_is_read_only()
    {
        await using var fleet = await StartInNamespacesAsync(options => options);
        var old = fleet.Topology.Primary;
        await fleet.Topology.Network!.IsolateAsync(0, Cancelled);
        var successor = fleet.Server((await fleet.WaitForRecoveryAsync()).Successor!.Value);
        await old.ExecuteAsync("INSERT INTO ham4db_demo.writes (id, token) VALUES (1, 'alone')", Cancelled);
        await fleet.Topology.Network.HealAsync(Cancelled);
        await fleet.WaitForAsync("it has diverged", async () =>
            (await fleet.StateAsync()).Demoted is [{ IsInvalidated: true }]
        );

        using var http = new HttpClient();
        var accept = $"http://{fleet.Options.ListenAddress}/api/v2/instances/{fleet.Key(0)}/accept-primary";
        using var body = new StringContent("{}", System.Text.Encoding.UTF8, "application/json");
        using var refused = await http.PostAsync(accept, body, Cancelled);
        Assert.Contains("set-read-only", await refused.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);

        await successor.ExecuteAsync("SET GLOBAL read_only = ON", Cancelled);
        successor.Hang();
        using var unknown = await http.PostAsync(accept, body, Cancelled);
        successor.Resume();
        Assert.Contains(
            "does not respond",
            await unknown.Content.ReadAsStringAsync(Cancelled),
            StringComparison.Ordinal
        );

        using var accepted = await http.PostAsync(accept, body, Cancelled);
        Assert.Equal(HttpStatusCode.OK, accepted.StatusCode);
        await old.ExecuteAsync("SET GLOBAL read_only = OFF", Cancelled);

        await fleet.WaitUntilWellAsync(0);
        Assert.Equal(0, await old.QueryAsync<int>("SELECT @@read_only", Cancelled));
    }

    [Fact]
    public async Task A_takeover_right_after_another_starts_from_the_new_primary()
    {
        await using var fleet = await Fleet.StartAsync(Servers, cancellationToken: Cancelled);
        using var api = new FleetApi(fleet);

        foreach (var successor in new[] { 1, 2, 0, 1 })
        {
            await api.OkAsync($"graceful-master-takeover-auto/{api.Path(0)}/{api.Path(successor)}");
            Assert.Equal(0, await fleet.Server(successor).QueryAsync<int>("SELECT @@read_only", Cancelled));
        }
    }

    private static async Task<Fleet> StartInNamespacesAsync(Func<Ham4DbOptions, Ham4DbOptions> configure)
    {
        Assert.Null(await TopologyNetwork.WhyUnavailableAsync(Cancelled));
        return await Fleet.StartAsync(Servers with { UseNetworkNamespaces = true }, configure, Cancelled);
    }

    private static Task WaitForRefusalAsync(Fleet fleet, string words) =>
        fleet.WaitForAsync($"the refusal says '{words}'", async () =>
            (await fleet.StateAsync()).Block?.Reason.Contains(words, StringComparison.Ordinal) == true
        );
}
