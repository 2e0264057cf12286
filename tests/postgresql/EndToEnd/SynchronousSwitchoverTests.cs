using System.Diagnostics;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Functions.Fleet;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>Switchovers with an agent and the documented privileges, after which commits wait for standbys.</summary>
public sealed class SynchronousSwitchoverTests
{
    private const string Long = "Set HAM4DB_ALL_TESTS=1 to run it.";
    private const string Write = "INSERT INTO writes VALUES (1, 'a')";

    public static bool RunsAll => HeldFailoverTests.RunsAll;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_serializable_pair_is_refused_until_the_old_primary_can_acknowledge()
    {
        await using var fleet = await StartAsync([-1, 0], 1, "synchronous_commit = remote_apply");
        var old = fleet.Topology.Primary;
        await old.ReconfigureAsync("default_transaction_isolation", "serializable");
        using var agent = await RejoinTests.BesideAsync(fleet, 0);
        var file = Path.Combine(old.Folder, "passwords");
        var passwords = await File.ReadAllTextAsync(file, Cancelled);
        await File.WriteAllTextAsync(file, $"*:*:*:repl:outdated\n{passwords}", Cancelled);
        await AssertRefusedAsync(fleet, "password authentication failed");
        await File.WriteAllTextAsync(file, $"*:{fleet.Key(1).Port}:postgres:*:outdated\n{passwords}", Cancelled);
        await AssertRefusedAsync(fleet, "would need a base backup");
        await File.WriteAllTextAsync(file, passwords, Cancelled);

        await old.ReconfigureAsync("recovery_min_apply_delay", "1h");
        await AssertRefusedAsync(fleet, "recovery_min_apply_delay");
        await old.ReconfigureAsync("recovery_min_apply_delay", "0");

        await AssertSwitchesAsync(fleet);
    }

    [Fact(SkipUnless = nameof(RunsAll), Skip = Long)]
    public async Task A_member_that_ignores_reloads_refuses_it_and_an_invalid_value_does_not()
    {
        await using var fleet = await StartAsync([-1, 0, 0], 2, "synchronous_commit = remote_apply");
        using var agent = await RejoinTests.BesideAsync(fleet, 0);
        await BreakAsync(1, "work_mem = 64 MB", "did not reload");
        await BreakAsync(2, "wrok_mem = 64MB", "did not reload");
        await fleet.Topology.Primary.RunAsync(
            $"GRANT EXECUTE ON FUNCTION pg_show_all_file_settings() TO {DocumentedRights.User}"
        );
        await BreakAsync(2, "work_mem = 64 MB", "cannot reload its configuration: syntax error in");

        await AssertSwitchesAsync(fleet);

        async Task BreakAsync(int node, string line, string reason)
        {
            var file = Path.Combine(fleet.Topology.Nodes[node].DataFolder, "postgresql.conf");
            var text = await File.ReadAllTextAsync(file, Cancelled);
            await File.WriteAllTextAsync(file, $"{text}\n{line}\n", Cancelled);
            await AssertRefusedAsync(fleet, $"{fleet.Key(node)} {reason}");
            await File.WriteAllTextAsync(file, $"{text}\nwork_mem = much\n", Cancelled);
        }
    }

    [Fact(SkipUnless = nameof(RunsAll), Skip = Long)]
    public async Task The_candidate_needs_enough_slots_and_senders_and_no_more()
    {
        await using var fleet = await StartAsync([-1, 0, 0], 2, "max_wal_senders = 10", "max_replication_slots = 5");
        using var agent = await RejoinTests.BesideAsync(fleet, 0);
        var candidate = fleet.Topology.Nodes[1];
        await candidate.RunAsync("SELECT pg_create_physical_replication_slot('s' || n) FROM generate_series(1, 5) n");
        await AssertRefusedAsync(fleet, "max_replication_slots");
        await candidate.RunAsync("SELECT pg_drop_replication_slot('s1'), pg_drop_replication_slot('s2')");

        var senders = await Task.WhenAll(Enumerable.Range(0, 9).Select(_ => OccupySenderAsync(candidate)));
        try
        {
            var refused = await fleet.SwitchOverAsync(fleet.Key(1));
            Assert.Contains(refused.Plan!.Blockers, b =>
                b.Reason.Contains("senders: 1 of 2", StringComparison.Ordinal)
            );
            await senders[0].DisposeAsync();
            await AssertSwitchesAsync(fleet);
        }
        finally
        {
            await Task.WhenAll(senders.Select(sender => sender.DisposeAsync().AsTask()));
        }
    }

    [Fact(SkipUnless = nameof(RunsAll), Skip = Long)]
    public async Task An_undo_wakes_every_standby()
    {
        await using var fleet = await StartAsync([-1, 0, 0], 2);
        using var agent = await RejoinTests.BesideAsync(fleet, 0);
        var nodes = fleet.Topology.Nodes;
        await nodes[1].ReconfigureAsync("wal_retrieve_retry_interval", "1h");
        await nodes[2].ReconfigureAsync("wal_retrieve_retry_interval", "1h");

        // ALTER SYSTEM fails on the candidate, which shows only after the shutdown.
        Directory.CreateDirectory(Path.Combine(nodes[1].DataFolder, "postgresql.auto.conf.tmp"));
        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));

        Assert.Contains("was undone", Assert.Single(outcome.Errors), StringComparison.Ordinal);
        await nodes[0].RunAsync(Write).WaitAsync(TimeSpan.FromSeconds(10), Cancelled);
    }

    [Fact(SkipUnless = nameof(RunsAll), Skip = Long)]
    public async Task The_old_primary_rejoins_while_a_slow_sibling_still_moves()
    {
        await using var fleet = await StartAsync([-1, 0, 0], 1);
        using var agent = await RejoinTests.BesideAsync(fleet, 0);
        var sibling = fleet.Topology.Nodes[2];
        var startup = await sibling.QueryAsync<int>(
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'",
            Cancelled
        );
        using var suspend = Process.Start("sh", ["-c", $"kill -STOP {startup}"]);
        await suspend.WaitForExitAsync(Cancelled);

        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));
        sibling.Resume();

        var steps = await fleet.Store.Steps.ListAsync(outcome.Uid, Cancelled);
        var rejoin = Assert.Single(steps, step => step.Step == "rejoin-old-primary");
        Assert.True(rejoin.StartedAt < steps.First(step => step.Step == RecoveryTimeline.Repoint).EndedAt);
        Assert.Empty((await fleet.StateAsync()).Demoted);
        await fleet.Topology.Nodes[1].RunAsync(Write);
    }

    private static async Task<IAsyncDisposable> OccupySenderAsync(PostgreSqlNode node)
    {
        var connection = new Npgsql.Replication.PhysicalReplicationConnection(
            $"Host={node.Host};Port={node.Port};Username=repl;Password={PostgreSqlAccounts.ReplicationPassword};ApplicationName=other"
        );
        await connection.Open(Cancelled);
        return connection;
    }

    private static async Task AssertRefusedAsync(PostgreSqlFleet fleet, string reason)
    {
        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));
        Assert.Contains(reason, Assert.Single(outcome.Plan!.Blockers).Reason, StringComparison.Ordinal);
    }

    private static async Task AssertSwitchesAsync(PostgreSqlFleet fleet)
    {
        var names = await fleet.Topology.Primary.QueryAsync<string>("SHOW synchronous_standby_names", Cancelled);
        await fleet.Topology.Nodes[1].ReconfigureAsync("synchronous_standby_names", names!);
        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));
        Assert.True(outcome.Errors.Count == 0, string.Join(' ', outcome.Errors));
        await fleet.Topology.Nodes[1].RunAsync(Write);
    }

    private static Task<PostgreSqlFleet> StartAsync(int[] layout, int acknowledgers, params string[] settings) =>
        PostgreSqlFleet.StartAsync(
            new()
            {
                Layout = new TopologyLayout(layout),
                SynchronousStandbyNames = $"ANY {acknowledgers} (*)",
                UseSlots = true,
                ExtraSettings = settings,
            },
            options =>
                options with
                {
                    AgentToken = NodeAgent.Token,
                    PostgreSQLTopologyUser = DocumentedRights.User,
                    PostgreSQLTopologyPassword = DocumentedRights.Password,
                },
            DocumentedRights.Statements
        );
}
