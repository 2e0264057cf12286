using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

/// <summary>1 was the primary and is lost; 2, 3 and 4 replicated from it.</summary>
public class ForeignPromotionTests
{
    [Fact]
    public void Nothing_that_a_failover_finds_by_itself_is_taken_for_somebody_else()
    {
        Assert.Null(Find(Dead()));
        // A primary that is back, one that lost the role before, and a replica that is made writable by its configuration.
        Assert.Null(Find(TestFleet.Oracle()));
        Assert.Null(Find(Promoted(2).Member([2], m => m with { IsDemoted = true })));
        Assert.Null(Find(Dead().Snapshot([2], s => s with { IsReadOnly = false })));
        // What the recovery itself has begun, and who follows that.
        Assert.Null(Find(Promoted(2).From(2, 3), own: 2));
        // Somebody moved a replica below another.
        Assert.Null(Find(Dead().From(2, 3)));
        // One that never was a replica is a second primary, of which the plan speaks.
        Assert.Null(Find(Dead().AddGtid(9, 0)));
    }

    [Fact]
    public void A_replica_that_became_a_primary_was_promoted_by_somebody_else()
    {
        var succession = Find(Promoted(3));
        Assert.Equal(TestFleet.Key(3), succession!.Successor);
        Assert.Contains("another manager", succession.Reason);
        Assert.Equal(TestFleet.Key(3), Find(Promoted(3), own: 2)!.Successor);
        // Without its word nothing is known of it.
        Assert.Null(Find(Promoted(3).Invalid(3)));
    }

    [Theory, InlineData(3), InlineData(77)]
    public void So_was_the_unreachable_or_unknown_instance_that_a_replica_follows_now(int source)
    {
        var succession = Find(Dead().From(source, 2).Invalid(3));
        Assert.Equal(TestFleet.Key(source), succession!.Successor);
        Assert.Contains("cannot be reached", succession.Reason);
    }

    [Theory]
    [InlineData(RecoveryKind.PlannedTakeover, false, true), InlineData(RecoveryKind.PlannedTakeover, true, true)]
    // A failover does not wait for a candidate that a lost manager has left half promoted.
    [InlineData(RecoveryKind.DeadPrimary, false, true), InlineData(RecoveryKind.DeadPrimary, true, false)]
    public void So_was_one_that_is_noted_as_demoted_if_the_plan_saw_it_replicate(
        RecoveryKind kind,
        bool isReadOnly,
        bool isFound
    )
    {
        var before = TestFleet.Oracle().Member([3], m => m with { IsDemoted = true });
        var plan = RecoveryPlanner.PlanSwitchover(before.Topology, new RecoveryPolicy(), TestFleet.Key(2), false) with
        {
            Kind = kind,
        };
        Assert.Null(ForeignPromotion.Find(before.Topology, plan, direct: [], own: []));

        var now = before.Snapshot([3], s => s with { IsReadOnly = isReadOnly, Replication = null }).Topology;
        Assert.Equal(
            isFound ? TestFleet.Key(3) : null,
            ForeignPromotion.Find(now, plan, direct: [], own: [])?.Successor
        );
        Assert.Null(ForeignPromotion.Find(now, plan, direct: [], own: [TestFleet.Key(3)]));
    }

    private static TestFleet Dead() => TestFleet.Oracle().Dead(1);

    private static TestFleet Promoted(int port) =>
        Dead().Snapshot([port], s => s with { IsReadOnly = false, Replication = null });

    private static ForeignPromotion? Find(TestFleet fleet, params int[] own)
    {
        InstanceKey[] replicas = [TestFleet.Key(2), TestFleet.Key(3), TestFleet.Key(4)];
        return ForeignPromotion.Find(
            fleet.Topology,
            TestFleet.Key(1),
            replicas,
            replicas,
            [.. own.Select(TestFleet.Key)]
        );
    }
}
