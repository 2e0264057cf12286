using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

/// <summary>The failover from 1 to 2 was interrupted while it promoted. 3 is the other replica.</summary>
public sealed class InterruptedPromotionTests
{
    private static readonly RecoveryPlan Plan = new()
    {
        Kind = RecoveryKind.DeadPrimary,
        ClusterId = "c1",
        OldPrimary = TestFleet.Key(1),
        Candidate = TestFleet.Key(2),
        UsesSemiSync = true,
    };

    [Fact]
    public void A_candidate_that_still_has_its_source_was_not_promoted() =>
        Assert.Equal(PromotionCourse.Undo, Of(Isolated()).Judge());

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_candidate_without_a_source_becomes_the_primary(bool isReadOnly)
    {
        var fleet = Isolated().Snapshot([2], s => s with { Replication = null, IsReadOnly = isReadOnly });

        Assert.Equal(PromotionCourse.Complete, Of(fleet).Judge());
    }

    [Fact]
    public void A_silent_candidate_may_have_committed()
    {
        TestFleet[] fleets = [Isolated().Invalid(2), Isolated().Invalid(2).From(2, 3), Isolated().Invalid(2, 3)];

        Assert.All(fleets, fleet => Assert.Equal(PromotionCourse.Wait, Of(fleet).Judge()));
    }

    [Theory]
    [InlineData(false, "1:1-100", PromotionCourse.Undo)]
    [InlineData(true, "1:1-100", PromotionCourse.Undo)]
    [InlineData(true, "1:1-100,2:1", PromotionCourse.Complete)]
    public void A_replica_that_got_more_from_the_old_primary_counts_unless_the_candidate_may_have_committed(
        bool hasMoved,
        string candidateHas,
        PromotionCourse expected
    )
    {
        var fleet = TestFleet
            .Oracle(2)
            .Snapshot([1], s => s with { IsReadOnly = true })
            .Has("1:1-101", 1, 3)
            .Has(candidateHas, 2)
            .Snapshot([2], s => s with { Replication = null });

        Assert.Equal(expected, (Of(fleet) with { HasMovedReplicas = hasMoved }).Judge());
    }

    [Fact]
    public void Another_primary_is_left_to_the_operator_who_promoted_it()
    {
        var fleet = Isolated().Snapshot([3], s => s with { Replication = null, IsReadOnly = false });

        Assert.Equal(PromotionCourse.Wait, Of(fleet).Judge());
    }

    [Theory]
    [InlineData(true, PromotionCourse.Undo)]
    [InlineData(false, PromotionCourse.Wait)]
    public void A_writable_replica_holds_the_undo_only_if_it_has_stopped_applying(
        bool applies,
        PromotionCourse expected
    )
    {
        var fleet = Isolated().Snapshot([3], s => s with { IsReadOnly = false });

        Assert.Equal(expected, Of(applies ? fleet : fleet.NoApplier(3)).Judge());
    }

    private static TestFleet Isolated() =>
        TestFleet.Oracle(2).NoReceiver(2, 3).Snapshot([1], s => s with { IsReadOnly = true });

    private static InterruptedPromotion Of(TestFleet fleet) => new(fleet.Topology, Plan, [TestFleet.Key(2)]);
}
