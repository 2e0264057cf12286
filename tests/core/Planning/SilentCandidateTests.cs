using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

/// <summary>The switchover from 1 to 2 has moved 3, and 2 has not responded since.</summary>
public sealed class SilentCandidateTests
{
    [Fact]
    public void A_replica_with_only_the_old_log_allows_the_undo()
    {
        var silent = Find(Moved());

        Assert.True(silent!.HasCommittedNothing());
        Assert.Null(silent.FindProof());
    }

    [Fact]
    public void A_commit_in_a_relay_log_proves_the_promotion()
    {
        var silent = Find(Moved().Received("2:1", 3));

        Assert.False(silent!.HasCommittedNothing());
        Assert.Equal(TestFleet.Expand("1:1-100,2:1"), silent.FindProof());
    }

    [Fact]
    public void Commits_from_an_earlier_term_of_the_candidate_prove_nothing() =>
        Assert.Null(Find(Moved().Has("1:1-100,2:1-5", 1, 3), planned: "1:1-90,2:1-5")!.FindProof());

    [Fact]
    public void A_replica_that_has_restarted_may_have_discarded_a_commit() =>
        Assert.False(Find(Moved().Snapshot([3], s => s with { UptimeSeconds = 1 }))!.HasCommittedNothing());

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_second_silent_member_may_have_acknowledged_a_commit(int member) =>
        Assert.False(Find(Moved().Invalid(member))!.HasCommittedNothing());

    [Fact]
    public void An_old_primary_with_stale_data_does_not_get_its_role_back() =>
        Assert.False(Find(Moved().Executed("1:1-95", 1))!.HasCommittedNothing());

    [Fact]
    public void Without_protection_the_candidate_may_have_committed_alone() =>
        Assert.Null(Find(Moved().Member([1], m => m with { HoldsProtectedTerm = false })));

    private static TestFleet Moved() =>
        TestFleet
            .Oracle(2)
            .Has("1:1-100", 1, 2, 3)
            .From(2, 3)
            .Invalid(2)
            .Snapshot([1, 3], s => s with { IsReadOnly = true, UptimeSeconds = 1000 })
            .Member([1], m => m with { HoldsProtectedTerm = true });

    private static SilentCandidate? Find(TestFleet fleet, string planned = "1:1-90")
    {
        var plan = new RecoveryPlan
        {
            Kind = RecoveryKind.PlannedTakeover,
            ClusterId = "c1",
            OldPrimary = TestFleet.Key(1),
            Candidate = TestFleet.Key(2),
            UsesSemiSync = true,
            Steps =
            [
                new(1, PlanStepKind.DemoteOldPrimary, TestFleet.Key(1), null, "")
                {
                    GtidSet = TestFleet.Expand(planned),
                },
            ],
        };
        return SilentCandidate.Find(fleet.Topology, plan, TestFleet.Now.AddSeconds(-10), reportsSuspension: false);
    }
}
