using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Microsoft.Extensions.DependencyInjection;
using AgentAction = Ham4Db.Agent.Protocol.Action;
using OperationStatus = Ham4Db.Agent.Protocol.OperationStatus;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>A former primary that comes back, with the agent's real program beside it.</summary>
public sealed class RejoinTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);
    private static readonly PostgreSqlTopologyOptions Two = new() { Layout = new TopologyLayout([-1, 0, 0]) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static bool RunsAll => HeldFailoverTests.RunsAll;

    // An agent that survives is asked for the fence during the failover. For one that restarts, the rejoin may be first.
    [Theory]
    [InlineData(null, true)]
    [InlineData(null, false)]
    [LongData(13, true)]
    [LongData(18, true)]
    public async Task One_that_died_under_writes_is_set_back_and_no_acknowledged_row_is_lost(
        int? version,
        bool agentDies
    )
    {
        await using var fleet = await StartAsync(
            Two with
            {
                Version = version,
                SynchronousStandbyNames = "ANY 2 (n2, n3)",
            }
        );
        using var agent = await BesideAsync(fleet, 0);
        await using var writer = fleet.StartWriter();
        await writer.WaitForAsync(w => w.Id > 50, Cancelled);

        if (agentDies)
        {
            agent.Kill();
        }
        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync(Patience);
        Assert.True(recovery.Status == RecoveryStatus.Succeeded, await fleet.DescribeAsync());
        if (agentDies)
        {
            Assert.True((await fleet.StateAsync()).Demoted.Single().WasLossless);
            agent.StartAgain();
        }
        await WaitForRejoinAsync(fleet);
        await writer.WaitForAsync(w => w.Port == fleet.Node(recovery.Successor!.Value).Port, Cancelled);
        await writer.StopAsync();

        await AssertFencedBeforeRewindAsync(fleet, agent, recovery);
        Assert.True(await fleet.Topology.Primary.QueryAsync<bool>("SELECT pg_is_in_recovery()", Cancelled));
        Assert.Empty(await writer.VerifyNoneLostAsync(fleet.Node(recovery.Successor!.Value), Cancelled));
        await fleet.WaitForAsync(
            "it has all rows too",
            async () => (await writer.VerifyNoneLostAsync(fleet.Topology.Primary, Cancelled)).Count == 0,
            Patience
        );
    }

    [Fact]
    public async Task One_that_died_idle_rules_out_the_possible_loss()
    {
        await using var fleet = await StartAsync(Two with { ExtraSettings = ["fsync = on"] });
        using var agent = await BesideAsync(fleet, 0);
        fleet.Topology.Primary.Kill();
        await fleet.WaitForRecoveryAsync(Patience);

        await WaitForRejoinAsync(fleet);

        var loss = (await fleet.StateAsync()).LastRecovery!.Plan!.Loss;
        Assert.StartsWith("Nothing was lost", loss.Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_with_a_transaction_of_its_own_is_stopped_and_shown_until_a_person_asks_for_it()
    {
        await using var fleet = await StartAsync(Two);
        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync(Patience);
        Assert.True(recovery.Status == RecoveryStatus.Succeeded, await fleet.DescribeAsync());
        await ReturnAsync(fleet.Topology.Primary);
        await fleet.WaitForAsync(
            "it is read-only",
            async () =>
                await fleet.Topology.Primary.QueryAsync<string>("SHOW default_transaction_read_only", Cancelled)
                == "on",
            Patience
        );
        await fleet.WaitForAsync(
            "it is told that this takes an agent",
            async () =>
                (await fleet.StateAsync()).Demoted is [{ Problem: var problem }]
                && problem.Contains("no agent is registered", StringComparison.Ordinal),
            Patience
        );
        // Whoever insists can write there all the same, and gets an answer.
        await fleet.WaitForAsync("somebody insists", async () =>
        {
            await fleet.Topology.Primary.ExecuteAsync(
                "BEGIN READ WRITE; INSERT INTO writes VALUES (-2, 'alone') ON CONFLICT DO NOTHING; COMMIT",
                Cancelled
            );
            return true;
        });

        using var agent = await BesideAsync(fleet, 0);
        await fleet.WaitForAsync(
            "it waits for a decision",
            async () => (await fleet.StateAsync()).Demoted is [{ AwaitsDecision: true }],
            Patience
        );
        var demoted = (await fleet.StateAsync()).Demoted.Single();
        Assert.Matches(@"it has \d+ transactions beyond .* since it restarted", demoted.Problem);
        Assert.StartsWith("1:", demoted.ErrantGtidSet, StringComparison.Ordinal);
        Assert.False(fleet.Topology.Primary.IsRunning);

        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };
        var path = $"/api/postgresql/v2/instances/{fleet.Key(0)}/rejoin";
        using var shown = await http.PostAsync(path + "?dryRun=true", content: null, Cancelled);
        Assert.Contains(
            demoted.ErrantGtidSet!,
            await shown.Content.ReadAsStringAsync(Cancelled),
            StringComparison.Ordinal
        );
        Assert.True((await fleet.StateAsync()).Demoted.Single().AwaitsDecision);
        using var asked = await http.PostAsync(path, content: null, Cancelled);
        Assert.Equal(HttpStatusCode.Accepted, asked.StatusCode);
        Assert.True(
            JsonElement.Parse(await asked.Content.ReadAsStringAsync(Cancelled)).GetProperty("isAccepted").GetBoolean()
        );
        await WaitForRejoinAsync(fleet);
        await fleet.WaitForAsync(
            "it has what the others have",
            async () =>
                await fleet.Topology.Primary.QueryAsync<long>(
                    "SELECT count(*) FROM writes WHERE token = 'alone'",
                    Cancelled
                ) == 0,
            Patience
        );
        using var again = await http.PostAsync(path, content: null, Cancelled);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, again.StatusCode);
    }

    [LongFact]
    public async Task An_agent_that_dies_while_it_sets_back_and_an_app_that_dies_too_are_followed_by_ones_that_go_on()
    {
        await using var fleet = await StartAsync(Two);
        using var agent = await BesideAsync(fleet, 0);
        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync(Patience);
        Assert.True(recovery.Status == RecoveryStatus.Succeeded, await fleet.DescribeAsync());
        await fleet.WaitForAsync(
            "it is being set back",
            async () => (await StepsAsync(fleet, recovery)).Exists(step => step.Step == "rejoin-old-primary"),
            Patience
        );

        agent.Kill();
        await fleet.RestartHostAsync();
        agent.StartAgain();
        await WaitForRejoinAsync(fleet);
        Assert.True(await fleet.Topology.Primary.QueryAsync<bool>("SELECT pg_is_in_recovery()", Cancelled));
    }

    [Fact]
    public async Task After_a_planned_takeover_the_old_primary_follows()
    {
        await using var fleet = await StartAsync(Two);
        using var agent = await BesideAsync(fleet, 0);
        await fleet.Topology.Primary.RunAsync("ALTER SYSTEM SET recovery_target = 'immediate'");
        await fleet.Topology.Primary.RunAsync("ALTER SYSTEM SET recovery_target_action = 'promote'");
        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));
        Assert.True(outcome.Successor == fleet.Key(1), await fleet.DescribeAsync());
        await WaitForRejoinAsync(fleet);
        Assert.True(await fleet.Topology.Primary.QueryAsync<bool>("SELECT pg_is_in_recovery()", Cancelled));
    }

    [Theory, InlineData(null), LongData(13), LongData(18)]
    public async Task A_switchover_is_refused_unless_the_old_primary_could_start_and_replay(int? version)
    {
        await using var fleet = await StartAsync(new() { Layout = new TopologyLayout([-1, 0]), Version = version });
        using var agent = await BesideAsync(fleet, 0);
        (string File, string Line, string Named)[] mistakes =
        [
            ("pg_hba.conf", "host all all 127.0.0.9 scram-sha-256", "pg_hba.conf"),
            ("postgresql.auto.conf", "work_men = 1", "work_men"),
            ("postgresql.auto.conf", "hot_standby = off", "hot_standby"),
            ("postgresql.auto.conf", "shared_preload_libraries = 'absent'", "absent"),
            ("postgresql.auto.conf", "ssl = on\nssl_cert_file = 'absent.crt'", "absent.crt"),
            ("postgresql.auto.conf", "max_locks_per_transaction = 10", "max_locks_per_transaction"),
        ];
        foreach (var (file, line, named) in mistakes)
        {
            var path = Path.Combine(fleet.Topology.Primary.DataFolder, file);
            var original = await File.ReadAllTextAsync(path, Cancelled);
            await File.WriteAllTextAsync(path, $"{original}\n{line}\n", Cancelled);
            var refused = await fleet.SwitchOverAsync(fleet.Key(1));
            Assert.Contains(named, Assert.Single(refused.Plan!.Blockers).Reason, StringComparison.Ordinal);
            await File.WriteAllTextAsync(path, original, Cancelled);
        }

        Assert.Equal(fleet.Key(1), (await fleet.SwitchOverAsync(fleet.Key(1))).Successor);
        await WaitForRejoinAsync(fleet);
    }

    [Fact]
    public async Task A_failed_start_after_a_switchover_is_reported_with_its_cause_and_retried()
    {
        await using var fleet = await StartAsync(Two with { UseSlots = true });
        var old = fleet.Topology.Primary;
        var pgCtl = Path.Combine(fleet.Topology.BinFolder, "pg_ctl");
        var fault = Path.Combine(old.Folder, "fault");
        var script = (await File.ReadAllLinesAsync(pgCtl, Cancelled)).ToList();
        script.Insert(
            1,
            $"""[ "$1" = start ] && [ -e '{fault}' ] && set -- "$@" -o '-c shared_preload_libraries=absent'"""
        );
        await File.WriteAllLinesAsync(pgCtl, script, Cancelled);
        await File.WriteAllTextAsync(fault, "", Cancelled);
        using var agent = await BesideAsync(fleet, 0);
        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };

        await fleet.SwitchOverAsync(fleet.Key(1));
        var health = "";
        await fleet.WaitForAsync("the start was retried", async () =>
        {
            health = await http.GetStringAsync($"/api/postgresql/v2/clusters/{fleet.ClusterId}", Cancelled);
            return health.Contains("failed to run Start", StringComparison.Ordinal);
        });
        Assert.Matches("retried automatically.*FATAL.*absent", health);
        Assert.False((await fleet.StateAsync()).Demoted.Single().AwaitsDecision);

        // A base backup or a rewind would remove this file.
        var kept = Path.Combine(old.DataFolder, "kept");
        await File.WriteAllTextAsync(kept, "", Cancelled);
        File.Delete(fault);
        await WaitForRejoinAsync(fleet);
        Assert.True(File.Exists(kept));
    }

    [Fact]
    public async Task A_rejoin_lifts_the_commit_block()
    {
        await using var fleet = await StartAsync(
            new() { Layout = new TopologyLayout([-1, 0]), ExtraSettings = ["autovacuum = off"] }
        );
        const string Names = "SHOW synchronous_standby_names";
        // Uptime comes in whole seconds, so a server that has only just started would count as restarted.
        await Task.Delay(TimeSpan.FromSeconds(2), Cancelled);
        await fleet.SwitchOverAsync(fleet.Key(1));
        Assert.NotEqual("", await fleet.Topology.Primary.QueryAsync<string>(Names, Cancelled));
        using var agent = await BesideAsync(fleet, 0);
        await WaitForRejoinAsync(fleet);
        Assert.Equal("", await fleet.Topology.Primary.QueryAsync<string>(Names, Cancelled));
    }

    [LongFact]
    public async Task One_that_died_with_unreplicated_rows_starts_read_only_and_keeps_them()
    {
        await using var fleet = await StartAsync(
            Two with
            {
                ExtraSettings = ["max_wal_size = 2MB", "min_wal_size = 2MB", "wal_keep_size = 0"],
            }
        );
        using var agent = await BesideAsync(fleet, 0);
        var old = fleet.Topology.Primary;
        var senders = await old.QueryAsync<string>(
            "SELECT string_agg(pid::text, ' ') FROM pg_stat_replication",
            Cancelled
        );
        using var suspend = Process.Start("sh", ["-c", $"kill -STOP {senders}"]);
        await suspend.WaitForExitAsync(Cancelled);
        await old.ExecuteAsync("INSERT INTO writes VALUES (-2, 'alone')", Cancelled);
        old.Kill();
        var successor = fleet.Node((await fleet.WaitForRecoveryAsync(Patience)).Successor!.Value);
        await fleet.WaitForAsync("it waits for a decision", async () =>
            (await fleet.StateAsync()).Demoted is [{ AwaitsDecision: true }]
        );

        await old.RestartAsync(Cancelled);
        Assert.True(
            await old.QueryAsync<bool>("SELECT pg_is_in_recovery() FROM writes WHERE token = 'alone'", Cancelled)
        );

        // The successor retains WAL for it, but no more than max_wal_size.
        const string Retains = "SELECT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name LIKE 'ham4db_rejoin%')";
        Assert.True(await successor.QueryAsync<bool>(Retains, Cancelled));
        for (var id = 1; id <= 5; id++)
        {
            await successor.ExecuteAsync(
                $"INSERT INTO writes VALUES ({id}, 'later'); SELECT pg_switch_wal()",
                Cancelled
            );
        }
        await fleet.WaitForAsync("the slot is dropped", async () =>
            !await successor.QueryAsync<bool>(Retains, Cancelled)
        );

        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };
        using var asked = await http.PostAsync(
            $"/api/postgresql/v2/instances/{fleet.Key(0)}/rejoin",
            content: null,
            Cancelled
        );
        await WaitForRejoinAsync(fleet);
        await fleet.WaitForAsync("it has only the successor's rows", async () =>
            await old.QueryAsync<long>("SELECT sum(id)::bigint FROM writes", Cancelled) == 15
        );
    }

    [Fact]
    public async Task A_read_only_return_is_fenced_and_a_failback_holds_the_displaced_primary()
    {
        await using var fleet = await StartAsync(new() { Layout = new TopologyLayout([-1, 0]) });
        using var agent = await BesideAsync(fleet, 1);
        var (old, successor) = (fleet.Topology.Nodes[0], fleet.Topology.Nodes[1]);
        await old.RunAsync("ALTER SYSTEM SET default_transaction_read_only = on");
        old.Kill();
        await fleet.WaitForRecoveryAsync(Patience);
        await ReturnAsync(old);
        await fleet.WaitForAsync("its commits are blocked", () =>
            old.QueryAsync<bool>("SELECT current_setting('synchronous_standby_names') ~ 'fenced'", Cancelled)
        );

        await successor.StopAsync(Cancelled);
        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };
        await fleet.WaitForAsync("it is accepted", async () =>
        {
            using var answer = await http.PostAsync(
                $"/api/postgresql/v2/instances/{fleet.Key(0)}/accept-primary",
                content: null,
                Cancelled
            );
            return answer.IsSuccessStatusCode;
        });

        var signal = Path.Combine(successor.DataFolder, "standby.signal");
        Assert.True(File.Exists(signal));
        await fleet.WaitForAsync(
            "the rejoin has ended",
            async () => (await fleet.StateAsync()).Demoted is [{ AwaitsDecision: true }],
            Patience
        );
        File.Delete(signal);
        await fleet.WaitForAsync("it is held again", () => Task.FromResult(File.Exists(signal)));
    }

    [Fact(SkipUnless = nameof(RunsAll), Skip = "Set HAM4DB_ALL_TESTS=1 to run it.")]
    public async Task A_delayed_standby_keeps_its_WAL_over_two_switchovers()
    {
        await using var fleet = await StartAsync(
            new()
            {
                Layout = new TopologyLayout([-1, 0, 0, 0]),
                UseSlots = true,
                ExtraSettings = ["wal_keep_size = 0"],
            }
        );
        using var first = await BesideAsync(fleet, 0);
        using var second = await BesideAsync(fleet, 1);
        var nodes = fleet.Topology.Nodes;
        await nodes[2].ReconfigureAsync("recovery_min_apply_delay", "1h");
        await nodes[0].RunAsync("INSERT INTO writes VALUES (1, 'a')");
        await fleet.SwitchOverAsync(fleet.Key(1));
        await WaitForRejoinAsync(fleet);
        for (var id = 2; id <= 4; id++)
        {
            await nodes[1].RunAsync("SELECT pg_switch_wal(); CHECKPOINT");
            await nodes[1].RunAsync($"INSERT INTO writes VALUES ({id}, 'a')");
            foreach (var standby in new[] { nodes[0], nodes[3] })
            {
                await standby.WaitForRowAsync(id);
                await standby.RunAsync("CHECKPOINT");
            }
        }

        var refused = await fleet.SwitchOverAsync(fleet.Key(3));
        Assert.Contains("has removed WAL", Assert.Single(refused.Plan!.Blockers).Reason, StringComparison.Ordinal);
        Assert.Equal(fleet.Key(0), (await fleet.SwitchOverAsync(fleet.Key(0))).Successor);
        await nodes[2].ReconfigureAsync("recovery_min_apply_delay", "0");
        await nodes[2].WaitForRowAsync(4);
        await fleet.WaitForAsync("no slot is left over", () =>
            nodes[1].QueryAsync<bool>("SELECT count(*) = 0 FROM pg_replication_slots", Cancelled)
        );
    }

    private static Task<PostgreSqlFleet> StartAsync(PostgreSqlTopologyOptions topology)
    {
        if (topology.WhyUnavailable is { } why)
        {
            Assert.Skip(why);
        }
        return PostgreSqlFleet.StartAsync(topology, options => options with { AgentToken = NodeAgent.Token });
    }

    internal static async Task<AgentBeside> BesideAsync(PostgreSqlFleet fleet, int node)
    {
        var agent = await AgentBeside.StartAsync(fleet, node);
        await fleet.WaitForAsync(
            "the agent registered",
            () =>
                Task.FromResult(
                    fleet.Services.GetRequiredService<AgentDirectory>().Find(fleet.Key(node)) is { IsLive: true }
                ),
            Patience
        );
        return agent;
    }

    // It may be stopped again before it has answered anybody.
    private static Task<string> ReturnAsync(PostgreSqlNode node) =>
        node.RunAsync("pg_ctl", ["-D", node.DataFolder, "-l", node.LogPath, "-W", "start"], Cancelled);

    private static Task<List<RecoveryStepRecord>> StepsAsync(PostgreSqlFleet fleet, RecoveryRecord recovery) =>
        fleet.Store.Steps.ListAsync(recovery.Uid, Cancelled);

    private static async Task WaitForRejoinAsync(PostgreSqlFleet fleet)
    {
        await fleet.WaitForAsync(
            "it has rejoined",
            async () => (await fleet.StateAsync()).Demoted.Count == 0,
            Patience
        );
        var primary = (await fleet.Store.Clusters.FindAsync(fleet.ClusterId, Cancelled))!.Primary!.Value;
        await fleet.WaitForAsync(
            "it streams from the new primary",
            async () =>
                (await fleet.MembersAsync()).Single(m => m.Key == fleet.Key(0))
                    is { IsLastCheckValid: true, Snapshot.Replication: { IsRunning: true } status }
                && status.Source == primary,
            Patience
        );
    }

    // The rejoin stops and fences the server, unless the agent has already fenced it while it was down.
    private static async Task AssertFencedBeforeRewindAsync(
        PostgreSqlFleet fleet,
        AgentBeside agent,
        RecoveryRecord recovery
    )
    {
        var steps = await StepsAsync(fleet, recovery);
        var rewind = steps.First(step => step.Step == "rejoin-old-primary");
        var stop = steps.Find(step => step.Step == RejoinByRebuild.Stop);
        if (stop is not null)
        {
            Assert.Empty(stop.Error);
            Assert.True(stop.EndedAt <= rewind.StartedAt);
        }

        var operations = agent.ReadOperations();
        var build = operations.First(operation => operation.Action == AgentAction.Build);
        Assert.Contains(operations, operation =>
            operation.Action == (stop is null ? AgentAction.Hold : AgentAction.Fence)
            && operation.Status == OperationStatus.OperationSucceeded
            && operation.EndedAtUnixMs <= build.StartedAtUnixMs
        );
        var audit = await fleet.Store.Audit.ListAsync(instance: null, Cancelled).ToListAsync(Cancelled);
        Assert.Contains(audit, record => record.Type == "register-agent");
    }
}
