using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Reconciliation;

/// <summary>Replica 4 of the primary 1 loses its source and becomes writable.</summary>
public sealed class DeparturesTests
{
    [Fact]
    public void It_has_departed_if_the_primary_keeps_working() => Assert.True(HasDeparted(SplitOff(Learned())));

    [Fact]
    public void It_may_have_been_promoted_if_the_primary_is_lost_read_only_or_alone()
    {
        TestFleet[] fleets =
        [
            Learned().Dead(1),
            Learned().Snapshot([1], s => s with { IsReadOnly = true }),
            Learned().NoReceiver(2, 3),
        ];

        Assert.All(fleets, fleet => Assert.False(HasDeparted(SplitOff(fleet))));
    }

    [Fact]
    public void It_is_a_rival_again_when_a_replica_follows_it()
    {
        var fleet = SplitOff(Learned()).Learn().From(4, 3);

        Assert.False(HasDeparted(fleet));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_rival_raises_an_alert_and_blocks_the_failover(bool hasDeparted)
    {
        var fleet = SplitOff(Learned()).Member([4], m => m with { HasDeparted = hasDeparted });

        var findings = FailureAnalysis.Analyze(fleet.Topology, new AnalysisPolicy(), TestFleet.Now);
        var plan = RecoveryPlanner.PlanDeadPrimary(fleet.Dead(1).Topology, TestFleet.Key(1), new RecoveryPolicy());

        Assert.Equal(!hasDeparted, findings.Any(finding => finding.Code == AnalysisCode.DuplicatePrimary));
        Assert.Equal(hasDeparted, plan.IsExecutable);
    }

    [Fact]
    public void It_is_neither_the_primary_nor_a_successor_while_the_primary_is_replaced()
    {
        var fleet = SplitOff(Learned()).Member([4], m => m with { HasDeparted = true }).Dead(1);
        var topology = fleet.Member([1], m => m with { IsDemoted = true }).Topology;
        var replicas = Array.ConvertAll([2, 3, 4], TestFleet.Key);

        Assert.Equal(TestFleet.Key(1), topology.Primary?.Key);
        Assert.Null(ForeignPromotion.Find(topology, TestFleet.Key(1), replicas, replicas, own: []));
    }

    private static TestFleet Learned() => TestFleet.Oracle().Learn();

    private static TestFleet SplitOff(TestFleet fleet) =>
        fleet.Snapshot([4], s => s with { Replication = null, IsReadOnly = false });

    private static bool HasDeparted(TestFleet fleet) => fleet.Learn().Desired.Find(TestFleet.Key(4))!.HasDeparted;
}
