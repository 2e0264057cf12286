using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Core.Sites;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Sites;

/// <summary>What zones, sites and the rules of servers mean for plans, repairs and checks.</summary>
public sealed class PlacementTests
{
    [Fact]
    public void Errant_transactions_on_the_leader_of_a_standby_site_are_reported()
    {
        var fleet = PlacedFleet.Of("abcDE").Member([4], leader => leader with { ErrantGtidSet = "1-4-1" });

        var findings = FailureAnalysis.Analyze(fleet.Topology, new(), TestFleet.Now);

        Assert.Contains(findings, finding => finding.Warnings.Contains(StructureWarning.ErrantGtid));
    }

    [Fact]
    public void The_highest_priority_is_promoted()
    {
        var fleet = PlacedFleet.Of("abcd").Change(4, server => server with { Priority = 5 });

        Assert.Equal(TestFleet.Key(4), PlanFailover(fleet).Candidate);
    }

    [Fact]
    public void A_replica_that_may_acknowledge_only_since_the_failure_does_not_stand_in_for_a_forgotten_one()
    {
        var fleet = PlacedFleet.Of("aaa").Dead(1);
        fleet.Change(2, server => server with { Zone = "b" });

        var plan = RecoveryPlanner.PlanDeadPrimary(
            fleet.Topology,
            TestFleet.Key(1),
            new() { DataLoss = DataLossPolicy.Require }
        );

        Assert.Contains(plan.Blockers, blocker => blocker.Reason.Contains("unidentified", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(2, 1, true)]
    [InlineData(2, 2, false)]
    [InlineData(3, 1, false)]
    public void One_restart_of_a_replica_that_did_not_acknowledge_blocks_no_failover(
        int port,
        int restarts,
        bool isExecutable
    )
    {
        var fleet = PlacedFleet.Of("aabc").Dead(1).Acknowledge(port);
        fleet.Snapshot([port], s => s with { SeenAt = TestFleet.Now.AddSeconds(20), UptimeSeconds = 5 });
        fleet.Member([port], member => member with { Restarts = member.Restarts + restarts });

        var plan = RecoveryPlanner.PlanDeadPrimary(
            fleet.Topology,
            TestFleet.Key(1),
            new() { DataLoss = DataLossPolicy.Require }
        );

        Assert.Equal(isExecutable, plan.IsExecutable);
    }

    [Fact]
    public void A_receiver_that_still_acknowledges_after_its_setting_was_turned_off_is_repaired()
    {
        var fleet = PlacedFleet.Of("aabc");
        fleet.Snapshot([2], s => s with { SemiSync = new() { IsAvailable = true, ReplicaActive = true } });

        Assert.Equal(DifferenceKind.WrongAcknowledgers, Assert.Single(FindDifferences(fleet)).Kind);
    }

    [Fact]
    public void A_standby_site_is_not_promoted_although_nothing_else_is_left() =>
        Assert.False(PlanFailover(PlacedFleet.Of("abXY").Invalid(2)).IsExecutable);

    [Theory]
    [InlineData("aabc", 2)]
    [InlineData("abcX", 4)]
    public void A_replica_in_the_zone_of_the_primary_or_at_a_standby_site_must_stop_acknowledging(
        string zones,
        int port
    )
    {
        var difference = Assert.Single(FindDifferences(PlacedFleet.Of(zones).Acknowledge(port)));

        Assert.Equal((TestFleet.Key(port), DifferenceKind.WrongAcknowledgers), (difference.Instance, difference.Kind));
    }

    [Theory]
    [InlineData(ReplicationThreadState.Running, "")]
    [InlineData(ReplicationThreadState.Stopped, "10 transactions")]
    public void A_standby_site_lacks_what_its_leader_cannot_apply(ReplicationThreadState applier, string lacking)
    {
        var fleet = PlacedFleet.Of("abcX").Has("0-1-110", 1).Has("0-1-100", 4);
        fleet.Snapshot([4], s =>
            s with
            {
                Replication = s.Replication! with { Applier = applier, RetrievedGtidSet = "0-1-110" },
            }
        );

        Assert.Equal(lacking, SiteStatus.ListOf(fleet.Topology)[1].Unreplicated);
    }

    [Fact]
    public void Only_the_leader_of_a_standby_site_follows_the_primary()
    {
        var fleet = PlacedFleet.Of("abcXY");

        var difference = Assert.Single(FindDifferences(fleet));

        Assert.Equal((TestFleet.Key(5), DifferenceKind.WrongSource), (difference.Instance, difference.Kind));
        Assert.Empty(FindDifferences(fleet.From(4, 5).Learn()));
    }

    [Fact]
    public void A_leader_is_replaced_only_when_its_replicas_have_lost_it_too()
    {
        var fleet = PlacedFleet.Of("abcXY").From(4, 5).Learn().Invalid(4);
        Assert.Equal(TestFleet.Key(4), StandbyLeader.Of(fleet.Topology, fleet[5])?.Key);

        fleet.FailsToConnect(5);

        Assert.Equal(TestFleet.Key(5), StandbyLeader.Of(fleet.Topology, fleet[5])?.Key);
    }

    [Fact]
    public void A_leader_that_cannot_connect_gives_way_only_while_the_primary_works()
    {
        var fleet = PlacedFleet.Of("abcXY").From(4, 5).Learn();
        fleet.Replication([4], channel => channel with { Receiver = ReplicationThreadState.Other });

        var move = Assert.Single(FindDifferences(fleet), difference => difference.IsSafe());

        Assert.Equal((TestFleet.Key(5), DifferenceKind.LostLeader), (move.Instance, move.Kind));
        Assert.Equal(TestFleet.Key(4), StandbyLeader.Of(fleet.Dead(1).Topology, fleet[5])?.Key);
    }

    [Fact]
    public void A_server_in_downtime_does_not_succeed_a_lost_leader()
    {
        var fleet = PlacedFleet.Of("abcXYZ").From(4, 5, 6).Learn().Invalid(4).Downtimed(5);
        fleet.Replication([5, 6], channel => channel with { Receiver = ReplicationThreadState.Other });

        var move = Assert.Single(FindDifferences(fleet), difference => difference.IsSafe());

        Assert.Equal((TestFleet.Key(6), DifferenceKind.LostLeader), (move.Instance, move.Kind));
    }

    [Fact]
    public void Check_names_the_servers_of_a_standby_site_that_start_acknowledging()
    {
        var fleet = PlacedFleet.Of("abcXY");
        var setups = fleet.Ports.Select(port => new ServerSetup(TestFleet.Key(port))
        {
            Agent = new() { StartsAcknowledging = port != 4 },
        });

        var line = Assert.Single(StandbyStarts.Check(fleet.Topology, setups));

        Assert.Contains($"{TestFleet.Key(5)}", line.Description, StringComparison.Ordinal);
    }

    [Fact]
    public void A_former_primary_that_is_being_rebuilt_does_not_outrank_a_site_of_one_server()
    {
        var fleet = PlacedFleet.Of("abcX");
        fleet.Snapshot([4], s => s with { Replication = null, IsReadOnly = false });
        fleet.Snapshot([1], s => s with { IsReadOnly = true });
        fleet.Member([1], member => member with { IsRebuilding = true });

        Assert.Equal(TestFleet.Key(4), fleet.Topology.Primary?.Key);
    }

    [Fact]
    public void A_leader_that_must_not_be_promoted_gives_way_to_a_server_that_may()
    {
        var fleet = PlacedFleet.Of("abcXY").From(4, 5).Learn().Rule(PromotionRule.MustNot, 4);

        var moves = FindDifferences(fleet).Where(difference => difference.Kind == DifferenceKind.WrongSource);

        Assert.Equal([TestFleet.Key(5)], moves.Where(move => move.IsSafe()).Select(move => move.Instance));
        Assert.Empty(FindDifferences(fleet.From(1, 5).From(5, 4).Learn()));
    }

    [Fact]
    public void A_promoted_site_takes_the_followers_of_its_former_leader_along()
    {
        var fleet = PlacedFleet.Of("abcXYZ").From(4, 5, 6).Learn().Dead(1).Invalid(2, 3);
        fleet.Replication([4], channel =>
            channel with
            {
                Applier = ReplicationThreadState.Stopped,
                ApplierErrorNumber = 1062,
            }
        );

        var plan = RecoveryPlanner.PlanDeadPrimary(
            fleet.Topology,
            TestFleet.Key(1),
            new() { Site = "dr", IsForced = true }
        );

        Assert.Equal(TestFleet.Key(5), plan.Candidate);
        Assert.Contains(plan.Steps, step => step.Kind == PlanStepKind.Repoint && step.Target == TestFleet.Key(6));
    }

    [Fact]
    public void A_standby_site_shows_what_its_promotion_would_lose()
    {
        var sites = SiteStatus.ListOf(PlacedFleet.Of("abcX").Has("0-1-97", 4).Topology);

        Assert.Equal([null, "3 transactions"], sites.Select(site => site.Unreplicated), StringComparer.Ordinal);
    }

    [Fact]
    public void A_lost_replica_blocks_the_failover_until_the_end_of_its_acknowledgments_is_stored()
    {
        var fleet = PlacedFleet.Of("abcd").Member([1], member => member with { HoldsProtectedTerm = true });
        fleet.Change(2, server => server with { NeverAcknowledge = true });
        fleet.Snapshot([2], s => s with { SemiSync = new() { IsAvailable = true } }).Dead(1).Invalid(2);

        var plan = RecoveryPlanner.PlanDeadPrimary(
            fleet.Topology,
            TestFleet.Key(1),
            new() { DataLoss = DataLossPolicy.Require }
        );

        Assert.Contains(plan.Blockers, blocker => blocker.Code == BlockerCode.UnreachableSibling);
    }

    [Theory]
    [InlineData(10, 1000, true)]
    [InlineData(1000, 1000, false)]
    [InlineData(10, 10, false)]
    [InlineData(10, 50, true)]
    [InlineData(70, 50, false)]
    public void A_silent_site_may_have_been_promoted_only_if_the_whole_active_site_has_restarted(
        int replicaUptime,
        int writerAge,
        bool isSuspected
    )
    {
        var fleet = PlacedFleet.Of("abcD").Invalid(4);
        fleet.Snapshot([4], s => s with { SeenAt = TestFleet.Now.AddSeconds(-100) });
        fleet.Snapshot([1, 2], s => s with { UptimeSeconds = 10 });
        fleet.Snapshot([3], s => s with { UptimeSeconds = replicaUptime });

        var silent = SiteOutage.FindPossibleSuccessor(fleet.Topology, TestFleet.Now.AddSeconds(-writerAge));

        Assert.Equal(isSuspected, silent is not null);
    }

    [Theory]
    [InlineData("site is down", 5, false)]
    [InlineData("backup", 200, true)]
    [InlineData(Downtime.RollingRestart, 5, true)]
    [InlineData(Downtime.LostInRecovery, 5, true)]
    public void Only_an_operator_who_acts_after_the_restart_confirms_that_a_silent_site_is_down(
        string reason,
        int age,
        bool isSuspected
    )
    {
        var downtime = new Downtime("dba", reason, TestFleet.Now.AddSeconds(-age), TestFleet.Now.AddHours(1));
        var fleet = RestartBesideSilentSite().Member([4], member => member with { Downtime = downtime });

        var silent = SiteOutage.FindPossibleSuccessor(fleet.Topology, TestFleet.Now.AddHours(-1));

        Assert.Equal(isSuspected, silent is not null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replaced_site_may_have_been_promoted_again_once_any_of_its_servers_has_returned(bool hasReturned)
    {
        var fleet = RestartBesideSilentSite();
        fleet.Member([4], member => member with { IsDemoted = true });
        fleet.Member([5], member => member with { PredatesTerm = !hasReturned });

        var silent = SiteOutage.FindPossibleSuccessor(fleet.Topology, TestFleet.Now.AddHours(-1));

        Assert.Equal(hasReturned, silent is not null);
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(30, true)]
    public void A_standby_leader_in_downtime_keeps_its_role_only_through_a_short_absence(int seconds, bool isLost)
    {
        var downtime = new Downtime("dba", "patch", TestFleet.Now.AddHours(-1), TestFleet.Now.AddHours(1));
        var fleet = PlacedFleet.Of("abcDE");
        fleet.Snapshot([5], s => s with { Replication = s.Replication! with { Source = TestFleet.Key(4) } }).Dead(4);
        fleet.Snapshot([4], s => s with { SeenAt = TestFleet.Now.AddSeconds(-seconds) });
        fleet.Member([4], member => member with { Downtime = downtime, LastChecked = TestFleet.Now });
        var topology = fleet.Topology;

        Assert.Equal(isLost, StandbyLeader.IsLost(topology, topology.Members[TestFleet.Key(4)]));
    }

    private static TestFleet RestartBesideSilentSite()
    {
        var fleet = PlacedFleet.Of("abcDE").Invalid(4).Invalid(5);
        fleet.Snapshot([4, 5], s => s with { SeenAt = TestFleet.Now.AddSeconds(-100) });
        return fleet.Snapshot([1, 2, 3], s => s with { UptimeSeconds = 10 });
    }

    private static RecoveryPlan PlanFailover(TestFleet fleet) =>
        RecoveryPlanner.PlanDeadPrimary(fleet.Dead(1).Topology, TestFleet.Key(1), new RecoveryPolicy());

    private static List<Difference> FindDifferences(TestFleet fleet) => [.. Differences.Find(fleet.Topology, new())];
}
