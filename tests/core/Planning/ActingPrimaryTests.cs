using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

/// <summary>Server 1 was demoted in favor of server 2.</summary>
public sealed class ActingPrimaryTests
{
    [Fact]
    public void A_demoted_server_that_everybody_follows_is_the_primary() =>
        Assert.Equal(DemotionVerdict.IsPrimary, Judge(Demoted()));

    [Fact]
    public void It_is_not_while_another_server_accepts_writes() =>
        Assert.Equal(DemotionVerdict.Stands, Judge(Promoted().Snapshot([2], s => s with { IsReadOnly = false })));

    [Fact]
    public void It_is_not_while_the_receivers_are_stopped() =>
        Assert.Equal(DemotionVerdict.Stands, Judge(Demoted().NoReceiver(2, 3)));

    [Fact]
    public void While_the_successor_is_silent_it_is_neither_accepted_nor_fenced() =>
        Assert.Equal(DemotionVerdict.InDoubt, Judge(Demoted().Invalid(2)));

    [Fact]
    public void Its_own_list_of_replicas_may_be_stale_and_is_no_evidence()
    {
        var fleet = Promoted().Invalid(2, 3);
        Assert.Equal(DemotionVerdict.Stands, Judge(fleet));

        fleet.Snapshot([1], s => s with { ReplicationClients = [new ReplicationClient { ServerNumber = 2 }] });
        Assert.Equal(DemotionVerdict.Stands, Judge(fleet));
    }

    [Fact]
    public void It_is_not_while_the_promotion_of_the_successor_may_still_complete() =>
        Assert.Equal(DemotionVerdict.Stands, Judge(Promoted(), moved: []));

    [Fact]
    public void With_a_dead_successor_only_a_replica_that_was_moved_back_counts()
    {
        var fleet = Promoted().Invalid(2).Member([2], m => m with { RefusesConnections = true });
        Assert.Equal(DemotionVerdict.IsPrimary, Judge(fleet));

        Assert.Equal(DemotionVerdict.Stands, Judge(fleet, moved: [2]));
        Assert.Equal(DemotionVerdict.Stands, Judge(fleet.Downtimed(3), moved: [2]));
    }

    [Theory]
    [InlineData(true, DemotionVerdict.Stands)]
    [InlineData(false, DemotionVerdict.IsPrimary)]
    public void One_that_lacks_commits_of_its_successor_is_accepted_only_if_it_was_made_writable(
        bool isReadOnly,
        DemotionVerdict expected
    )
    {
        var fleet = Demoted()
            .Has("1:1-10", 1, 2)
            .Has("1:1-10,2:1-5", 3)
            .Snapshot([1], s => s with { IsReadOnly = isReadOnly });

        Assert.Equal(expected, Judge(fleet));
    }

    private static TestFleet Demoted() => TestFleet.Oracle(2).Member([1], m => m with { IsDemoted = true });

    private static TestFleet Promoted() => Demoted().Snapshot([2], s => s with { Replication = null });

    private static DemotionVerdict Judge(TestFleet fleet, int[]? moved = null) =>
        ActingPrimary.Judge(
            fleet.Topology,
            TestFleet.Key(1),
            TestFleet.Key(2),
            [.. (moved ?? [2, 3]).Select(TestFleet.Key)]
        );
}
