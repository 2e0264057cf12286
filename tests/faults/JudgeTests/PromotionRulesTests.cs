using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Network;
using static Ham4Db.Faults.Tests.JudgeTests.Made;

namespace Ham4Db.Faults.Tests.JudgeTests;

public sealed class PromotionRulesTests
{
    [Theory]
    [InlineData("Kill", 10.2, 60, "")]
    [InlineData("Pause", 13, 15, "NeedlessFailover")]
    [InlineData("Pause", 15, 60, "NeedlessFailover")]
    [InlineData("Pause", 20.5, 60, "")]
    [InlineData("Pause", 23, 21, "")] // Under way when the primary woke.
    [InlineData("Pause", 40, 21, "NeedlessFailover")] // Back while the candidate was applying.
    [InlineData("Restart", 11, 14, "NeedlessFailover")]
    public void Only_a_killed_primary_is_replaced_before_its_tolerance(
        string kind,
        double promotedAt,
        double back,
        string expected
    ) => Assert.Equal(expected, Judge(Facts(promotedAt, Hit(Enum.Parse<FaultKind>(kind), Old, 10, back))));

    [Fact]
    public void A_minority_never_promotes()
    {
        Assert.Equal("MinorityPromotion", Judge(Facts(25, CutOff(10, 40, New, Boss))));
        Assert.Equal("", Judge(Facts(25, CutOff(10, 40, New, Third, Boss))));
        Assert.Equal("MinorityPromotion", Judge(Facts(25, CutOff(10, 40, Boss))));
    }

    [Theory]
    [InlineData(true, 20, "")]
    [InlineData(true, 40, "MinorityPromotion")]
    [InlineData(false, 20, "MinorityPromotion")]
    public void Only_an_elected_primary_still_counts_as_failed_when_it_is_back_from_a_crash(
        bool isProtected,
        double cutEnds,
        string expected
    )
    {
        var facts = Facts(25, CutOff(9, cutEnds, New, Boss), Hit(FaultKind.Kill, Old, 10, 15));

        Assert.Equal(expected, Judge(facts with { Round = facts.Round with { IsProtected = isProtected } }));
    }

    [Fact]
    public void Replicas_leave_the_count_only_if_they_were_lost_before_the_primary()
    {
        var kill = Hit(FaultKind.Kill, Old, 10);
        Assert.Equal("", Judge(Facts(11, Hit(FaultKind.Kill, Third, 5), Hit(FaultKind.Kill, Fourth, 5), kill)));
        Assert.Equal(
            "MinorityPromotion",
            Judge(Facts(11, Hit(FaultKind.Kill, Third, 10), Hit(FaultKind.Kill, Fourth, 10), kill))
        );
    }

    [Fact]
    public void A_manager_without_its_store_needs_a_majority_of_all_members()
    {
        var placement = Placement.Simple(4) with { Store = 0 };
        Assert.Equal("MinorityPromotion", Judge(Facts(25, CutOff(10, 40, New, Third, Boss)).With(placement)));
        Assert.Equal("", Judge(Facts(25, CutOff(10, 40, New, Third, Boss, Addresses.Store)).With(placement)));
    }

    [Theory]
    [InlineData(1, 25, "NeedlessFailover")]
    [InlineData(1, 41, "")]
    [InlineData(3, 41, "NeedlessFailover")]
    public void Primaries_that_are_silent_together_get_more_patience(int neighbors, double promotedAt, string expected)
    {
        string[] primaries = [.. Enumerable.Range(0, neighbors + 1).Select(cluster => Addresses.Server(cluster, 0))];
        var facts = Facts(promotedAt, CutOff(10, 90, primaries))
            .With(Placement.Simple(4) with { Neighbors = neighbors });
        Assert.Equal(expected, Judge(facts));
    }

    [Fact]
    public void A_promotion_without_a_fault_needs_a_request()
    {
        Assert.Equal("NeedlessFailover", Judge(Facts(12)));
        Assert.Equal("StaleDecision", Judge(Facts(12, Hit(FaultKind.ClockStep, Boss, 10, 10))));
        var takeover = Facts(12, Hit(FaultKind.Takeover, Old, 10, 13));
        Assert.Equal(
            "",
            Judge(takeover with { Recoveries = [new RecoveryReport("plannedTakeover", Old, New, "none")] })
        );
        Assert.Equal("NeedlessFailover", Judge(takeover.Reporting("none")));
    }

    [Fact]
    public void A_crash_that_the_primary_has_overcome_excuses_no_later_failover()
    {
        var facts = Facts(60, Hit(FaultKind.Kill, Old, 10, 11)) with { Acknowledged = [.. Rows(Old, 12, 59)] };
        Assert.Equal("NeedlessFailover", Judge(facts));
    }

    [Fact]
    public void A_working_primary_is_not_fenced()
    {
        Fence[] fences = [new Fence(Old, At(50))];
        Assert.Equal(
            "StaleDecision",
            Judge(Facts(null, Hit(FaultKind.ManagerRestore, Boss, 45, 45)) with { Fences = fences })
        );
        Assert.Equal("StaleDecision", Judge(Facts(null, CutOff(10, 20, Old)) with { Fences = fences }));
        Assert.Equal("", Judge(Facts(null, Hit(FaultKind.Takeover, Old, 49, 52)) with { Fences = fences }));
    }

    [Fact]
    public void A_killed_primary_that_returns_read_only_after_its_successors_first_commit_was_not_fenced()
    {
        var failover = Facts(11.4, Hit(FaultKind.Kill, Old, 10, 11.3));

        Assert.Equal("", Judge(failover with { Fences = [new Fence(Old, At(11.5))] }));
        Assert.Equal("StaleDecision", Judge(failover with { Fences = [new Fence(New, At(50))] }));
    }

    private static string Judge(RoundFacts facts) => PromotionRules.Judge(facts).Kinds();
}
