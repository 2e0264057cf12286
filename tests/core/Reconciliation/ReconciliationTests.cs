using Ham4Db.Core.Model;
using Ham4Db.Core.Operations;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Reconciliation;

public sealed class ReconciliationTests
{
    private static readonly SemiSyncStatus Acknowledging = new()
    {
        IsAvailable = true,
        ReplicaEnabled = true,
        WaitForReplicaCount = 1,
        TimeoutMilliseconds = 3_600_000,
        IsLossless = true,
    };

    private static readonly SemiSyncStatus Waiting = Acknowledging with
    {
        SourceEnabled = true,
        SourceActive = true,
        ConnectedReplicas = 1,
    };

    [Fact]
    public void A_replica_that_a_failover_stopped_rejoins_although_the_former_primary_is_forgotten()
    {
        var fleet = TestFleet.Oracle().Learn().From(9, 2).NoReceiver(2);
        fleet.Member([1], member => member with { HoldsTerm = true });
        var entry = fleet.Desired.Find(TestFleet.Key(2))! with { FormerSource = TestFleet.Key(9) };
        fleet.Desired = fleet.Desired with { Members = [entry] };

        var difference = Assert.Single(Differences.Find(fleet.Topology, new()));

        Assert.True(difference.IsRejoin());
        Assert.Empty(difference.Obstacle);
    }

    [Fact]
    public void A_cluster_as_found_has_no_differences_and_teaches_nothing_twice()
    {
        var fleet = SemiSynchronous(replicas: 2);
        var learned = fleet.Desired;

        Assert.Equal((TestFleet.Key(1), 1), (learned.Primary, learned.Durability.Acknowledgers));
        Assert.Empty(DifferencesOf(fleet));
        Assert.Same(learned, fleet.Learn().Desired);
    }

    [Fact]
    public void Settings_that_an_operator_changes_on_running_servers_are_adopted()
    {
        var fleet = Weaken(SemiSynchronous(replicas: 2)).Learn();

        Assert.Empty(DifferencesOf(fleet));
        Assert.Equal(0, fleet.Desired.Durability.Acknowledgers);
    }

    [Fact]
    public void Settings_that_a_restart_changes_are_repaired_once()
    {
        var fleet = Weaken(SemiSynchronous(replicas: 2)).Restarted(1, 2).Learn();

        Assert.Equal(["semi-sync-count 1", "semi-sync-source on"], Repair(fleet, 1));
        Assert.Equal(["set-read-only", "semi-sync-replica on"], Repair(fleet, 2));

        Set(Set(fleet, 1, Waiting), 2, Acknowledging).Snapshot([2], s => s with { IsReadOnly = true }).Learn();
        Assert.Empty(DifferencesOf(Weaken(fleet).Learn()));
    }

    [Fact]
    public void A_drift_that_cannot_be_repaired_does_not_undo_an_operators_change_of_another_setting()
    {
        var fleet = Set(SemiSynchronous(replicas: 2).Restarted(2), 2, new SemiSyncStatus()).Learn();

        fleet.Snapshot([2], s => s with { IsReadOnly = false }).Learn();

        Assert.Equal(DifferenceKind.NotAcknowledging, Assert.Single(DifferencesOf(fleet)).Kind);
    }

    [Fact]
    public void A_timeout_and_a_wait_point_that_a_restart_weakens_are_restored()
    {
        var weak = Waiting with { TimeoutMilliseconds = 10_000, IsLossless = false };

        var fleet = Set(SemiSynchronous(replicas: 2).Restarted(1), 1, weak).Learn();

        Assert.Contains("semi-sync-safety 3600000 True", Repair(fleet, 1));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void An_unreachable_source_is_an_outside_one_only_for_the_known_primary(bool isKnown)
    {
        var fleet = isKnown ? TestFleet.Oracle(2).Learn() : TestFleet.Oracle(2);
        var feed = fleet[2].Snapshot.Replication! with { Source = TestFleet.Key(9), SourceServerId = "" };

        fleet.Snapshot([1], s => s with { Replication = feed }).FailsToConnect(1).Learn();

        Assert.Equal(isKnown, fleet.Desired.OutsideSources.Contains(TestFleet.Key(9)));
    }

    [Fact]
    public void A_replica_that_follows_another_cluster_is_no_member_of_the_one_that_also_feeds_it()
    {
        var fleet = TestFleet.Oracle(2);
        var ours = fleet[3].Snapshot.Replication!;
        var theirs = ours with { Source = TestFleet.Key(9), SourceServerId = "" };

        fleet.Snapshot([3], s => s with { Replication = theirs, OtherChannels = [ours] });

        Assert.Equal([1, 2], NamedChannels.Place(fleet.Members).Select(member => member.Key.Port));
    }

    [Fact]
    public void Downtimed_and_stopped_replicas_are_reported_and_left_alone()
    {
        var fleet = SemiSynchronous(replicas: 3).Restarted(2, 3).Snapshot([2, 3], s => s with { IsReadOnly = false });

        fleet.Downtimed(2).NoApplier(3).Learn();

        Assert.Equal(2, DifferencesOf(fleet).Count);
        Assert.Empty(Repair(fleet, 2).Concat(Repair(fleet, 3)));
    }

    [Theory]
    [InlineData(ShortfallPolicy.Block, DataLossPolicy.Prefer, false)]
    [InlineData(ShortfallPolicy.Degrade, DataLossPolicy.Require, false)]
    [InlineData(ShortfallPolicy.Degrade, DataLossPolicy.Prefer, true)]
    public void Commits_stop_waiting_only_where_the_policy_says_so(
        ShortfallPolicy shortfall,
        DataLossPolicy loss,
        bool degrades
    )
    {
        var fleet = WithoutReplicas(SemiSynchronous(replicas: 1, shortfall));

        Assert.Equal(degrades ? ["semi-sync-source off"] : [], Repair(fleet, 1, loss));
    }

    [Fact]
    public void A_primary_that_is_cut_off_from_most_members_keeps_waiting()
    {
        var fleet = WithoutReplicas(SemiSynchronous(replicas: 2, ShortfallPolicy.Degrade));

        Assert.Empty(Repair(fleet, 1));
        Assert.NotEmpty(Repair(fleet.Member([2], m => m with { RefusesConnections = true }), 1));
    }

    [Fact]
    public void Durability_returns_when_the_replica_has_caught_up()
    {
        var fleet = Set(WithoutReplicas(SemiSynchronous(replicas: 1, ShortfallPolicy.Degrade)), 1, Acknowledging);

        fleet.Learn().Member([2], m => m with { IsLastCheckValid = true }).Lag(30, 2).Learn();
        Assert.Empty(Repair(fleet, 1));

        Assert.Contains("semi-sync-source on", Repair(fleet.Lag(0, 2).Learn(), 1));
    }

    [Fact]
    public void No_safety_is_claimed_for_a_primary_that_may_have_been_degraded()
    {
        var fleet = SemiSynchronous(replicas: 1, ShortfallPolicy.Degrade);
        Assert.Equal(LossVerdict.None, PlanFailover(fleet).Loss.Verdict);

        WithoutReplicas(fleet).Member([2], m => m with { IsLastCheckValid = true }).Dead(1);

        Assert.Equal(LossVerdict.Possible, PlanFailover(fleet).Loss.Verdict);
    }

    [Theory]
    [InlineData(2, ShortfallPolicy.Block, CommitOutcome.Acknowledged)]
    [InlineData(1, ShortfallPolicy.Block, CommitOutcome.Blocked)]
    [InlineData(1, ShortfallPolicy.Degrade, CommitOutcome.Degraded)]
    public void The_plan_says_what_becomes_of_commits(
        int replicas,
        ShortfallPolicy shortfall,
        CommitOutcome expected
    ) => Assert.Equal(expected, PlanFailover(SemiSynchronous(replicas, shortfall)).Commits!.Outcome);

    [Theory]
    [InlineData(ShortfallPolicy.Block, 0, CommitOutcome.Acknowledged, true)]
    [InlineData(ShortfallPolicy.Block, 3600, CommitOutcome.Blocked, null)]
    [InlineData(ShortfallPolicy.Degrade, 0, CommitOutcome.Degraded, null)]
    public void A_failover_enlists_an_asynchronous_replica_only_if_that_unblocks_commits(
        ShortfallPolicy shortfall,
        int delaySeconds,
        CommitOutcome expected,
        bool? acknowledges
    )
    {
        var fleet = SemiSynchronous(replicas: 2, shortfall)
            .Snapshot([3], s =>
                s with
                {
                    SemiSync = s.SemiSync with { IsAvailable = true, ReplicaEnabled = false, ReplicaActive = false },
                }
            )
            .Replication([3], r => r with { DelaySeconds = delaySeconds });

        var plan = PlanFailover(fleet);

        Assert.Equal((fleet[2].Key, expected), (plan.Candidate, plan.Commits!.Outcome));
        Assert.Equal(acknowledges, Assert.Single(plan.Steps, step => step.Kind == PlanStepKind.Repoint).Acknowledges);
    }

    [Fact]
    public void The_plan_does_not_count_a_clone_or_a_replica_that_cannot_log_in()
    {
        var fleet = SemiSynchronous(replicas: 4)
            .Snapshot([3, 4], s => s with { ServerNumber = 3 })
            .Replication([5], r => r with { ReceiverErrorNumber = 1045 });

        Assert.Equal(1, PlanFailover(fleet).Commits!.Available);
    }

    [Fact]
    public void Under_elections_the_managers_repair_only_the_login_to_another_replica()
    {
        var fleet = TestFleet
            .Oracle(2)
            .From(2, 3)
            .Learn()
            .Member([1, 2, 3], m => m with { IsUnderElections = true })
            .Replication([2, 3], r => r with { Receiver = ReplicationThreadState.Other, ReceiverErrorNumber = 1045 });

        var difference = Assert.Single(DifferencesOf(fleet), one => one.Kind == DifferenceKind.Credentials);

        Assert.Equal(TestFleet.Key(3), difference.Instance);
    }

    [Fact]
    public void A_replica_that_missed_a_takeover_is_moved_from_the_rejoined_primary()
    {
        var fleet = TestFleet.Oracle(2).Learn();
        var channel = fleet[2].Snapshot.Replication!;
        fleet
            .Snapshot([2], s => s with { Replication = null, IsReadOnly = false })
            .Snapshot([1], s => s with { Replication = channel, IsReadOnly = true })
            .From(2, 1)
            .Invalid(3)
            .Learn(promoted: 2);

        fleet.Member([3], m => m with { IsLastCheckValid = true }).Learn(promoted: 2);
        Assert.Contains("repoint-gtid", Repair(fleet, 3));

        fleet.From(2, 3).Learn(promoted: 2).From(1, 3).Learn(promoted: 2);
        Assert.Empty(DifferencesOf(fleet));
    }

    [Fact]
    public void A_former_primary_with_an_older_version_does_not_rejoin()
    {
        var fleet = TestFleet
            .Oracle(2)
            .Snapshot([3], s => s with { Replication = null, Version = "8.0.33" })
            .Member([3], m => m with { IsDemoted = true });

        var difference = Assert.Single(DifferencesOf(fleet.Learn()));

        Assert.Contains("its version 8.0 is below 8.4", difference.Obstacle, StringComparison.Ordinal);
    }

    [Theory, InlineData("10/10", true), InlineData("3/10", false), InlineData("1/10", false)]
    public void Only_a_receiver_that_used_up_its_attempts_is_started(string attempt, bool isStarted)
    {
        var error = $"Error reconnecting to source 'a'. This was attempt {attempt}, with a delay of 1 seconds.";
        var fleet = TestFleet.Oracle(2).Learn().NoReceiver(2).Replication([2], r => r with { ReceiverError = error });

        Assert.Equal(isStarted ? ["start-replication"] : [], Repair(fleet, 2));
    }

    [Theory, InlineData(false, true), InlineData(true, false)]
    public void Only_a_writable_server_makes_its_source_an_outside_one(bool isReadOnly, bool isOutside)
    {
        var fleet = TestFleet.Oracle(2);
        var feed = fleet[2].Snapshot.Replication! with { Source = TestFleet.Key(9), SourceServerId = "" };

        fleet.Snapshot([1], s => s with { Replication = feed, IsReadOnly = isReadOnly }).Learn();

        Assert.Equal(isOutside, fleet.Desired.OutsideSources.Contains(TestFleet.Key(9)));
    }

    [Fact]
    public void A_chosen_number_outlasts_a_restart_and_gives_way_to_a_change_by_hand()
    {
        var fleet = SemiSynchronous(replicas: 1);
        fleet.Desired = DesiredStateLearner.Change(fleet.Topology, acknowledgers: 0, whenTooFew: null);
        Set(fleet, 1, Acknowledging).Learn();

        Set(fleet, 1, Waiting).Restarted(1).Learn();
        Assert.Equal(["semi-sync-source off"], Repair(fleet, 1));

        Set(fleet, 1, Acknowledging).Learn();
        Assert.Empty(DifferencesOf(Set(fleet, 1, Waiting).Learn()));
    }

    [Fact]
    public void A_replica_that_restarts_without_super_read_only_gets_it_back()
    {
        var fleet = TestFleet.Oracle(1).Snapshot([2], s => s with { IsSuperReadOnly = true }).Learn();

        fleet.Snapshot([2], s => s with { IsSuperReadOnly = false }).Restarted(2).Learn();

        Assert.Equal(["set-read-only"], Repair(fleet, 2));
    }

    [Fact]
    public void A_replica_without_the_source_plugin_is_passed_over_and_promises_no_durability()
    {
        var fleet = Set(SemiSynchronous(replicas: 2), 2, new SemiSyncStatus { ReplicaEnabled = true });

        var plan = RecoveryPlanner.PlanDeadPrimary(fleet.Topology, TestFleet.Key(1), new RecoveryPolicy());

        Assert.Equal(TestFleet.Key(3), plan.Candidate);
        Assert.Equal(CommitOutcome.TimesOut, PlanFailover(fleet).Commits!.Outcome);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_that_a_recovery_stopped_is_started_even_without_a_primary(bool isPrimaryLost)
    {
        var fleet = SemiSynchronous(replicas: 2).NoReceiver(2, 3).Invalid(isPrimaryLost ? [1] : []);
        fleet.Desired = fleet.Desired with
        {
            Members = [.. fleet.Desired.Members.Select(entry => entry with { WasInterrupted = entry.Key.Port == 2 })],
        };

        var starts = DifferencesOf(fleet.Learn())
            .Where(difference => difference is { Kind: DifferenceKind.GaveUp, Obstacle: "" });

        Assert.Equal([2], starts.Select(difference => difference.Instance.Port));
    }

    [Fact]
    public void An_operator_may_stop_an_interrupted_replica_once_it_has_run()
    {
        var fleet = SemiSynchronous(replicas: 2);
        fleet.Desired = fleet.Desired with
        {
            Members = [.. fleet.Desired.Members.Select(entry => entry with { WasInterrupted = true })],
        };

        Assert.Empty(DifferencesOf(fleet.Learn().NoReceiver(2).Learn()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_that_its_restarted_source_does_not_list_is_reconnected(bool hasRestarted)
    {
        var fleet = TestFleet
            .Oracle(1)
            .Learn()
            .Snapshot([1], s => s with { ReplicationClients = [] })
            .Restarted(hasRestarted ? [1] : []);

        Assert.Equal(
            hasRestarted,
            DifferencesOf(fleet).Any(difference => difference.Kind == DifferenceKind.StaleConnection)
        );
    }

    private static TestFleet SemiSynchronous(int replicas, ShortfallPolicy shortfall = ShortfallPolicy.Block)
    {
        var fleet = TestFleet.Oracle(replicas);
        Set(fleet.Snapshot([.. fleet.Ports], s => s with { SemiSync = Acknowledging }), 1, Waiting).Learn();
        fleet.Desired = DesiredStateLearner.Change(fleet.Topology, acknowledgers: null, shortfall);
        return fleet;
    }

    private static TestFleet Set(TestFleet fleet, int port, SemiSyncStatus status) =>
        fleet.Snapshot([port], s => s with { SemiSync = status });

    private static TestFleet Weaken(TestFleet fleet) =>
        Set(Set(fleet, 1, Acknowledging), 2, Acknowledging with { ReplicaEnabled = false })
            .Snapshot([2], s => s with { IsReadOnly = false });

    private static TestFleet WithoutReplicas(TestFleet fleet) =>
        Set(fleet.Invalid([.. fleet.Ports.Skip(1)]), 1, Waiting with { ConnectedReplicas = 0 }).Learn();

    private static IReadOnlyList<Difference> DifferencesOf(TestFleet fleet) =>
        Differences.Find(fleet.Topology, new RecoveryPolicy());

    private static RecoveryPlan PlanFailover(TestFleet fleet) =>
        RecoveryPlanner.PlanDeadPrimary(fleet.Topology, TestFleet.Key(1), new RecoveryPolicy(), TestFleet.Key(2));

    private static List<string> Repair(TestFleet fleet, int port, DataLossPolicy loss = DataLossPolicy.Prefer)
    {
        var request = new OperationRequest
        {
            Kind = OperationKind.Reconcile,
            ClusterId = "c1",
            Instance = TestFleet.Key(port),
        };
        var policy = new OperationPolicy { Replication = new RecoveryPolicy { DataLoss = loss } };
        var plan = OperationPlanner.Plan(fleet.Topology, request, policy);
        return [.. plan.Steps.Select(step => $"{step.Action} {step.Value}".TrimEnd())];
    }
}
