using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using static Ham4Db.Faults.Tests.JudgeTests.Made;

namespace Ham4Db.Faults.Tests.JudgeTests;

public sealed class OutageRulesTests
{
    private static readonly RoundFacts Killed = Facts(null, Hit(FaultKind.Kill, Old, 10)) with
    {
        Outages = [Between(10, 100)],
    };

    [Fact]
    public void A_short_outage_needs_no_reason() =>
        Assert.Equal("", Judge(Killed with { Outages = [Between(10, 15)] }));

    [Theory]
    [InlineData("The moon is full.")]
    [InlineData("It is downtimed.")]
    [InlineData("Too few witnesses.")]
    [InlineData("Another manager still reaches it.")]
    [InlineData("4 primaries are silent.")]
    public void An_unknown_or_untrue_reason_excuses_nothing(string reason) =>
        Assert.Equal("SlowFailover", Judge(Killed.Saying(Said(reason))));

    [Fact]
    public void A_reason_counts_only_while_it_is_given_and_true()
    {
        var said = Said("Too few witnesses.");
        var alone = Killed with
        {
            Strikes = [.. Killed.Strikes, Hit(FaultKind.Kill, New, 10), Hit(FaultKind.Kill, Third, 10)],
        };
        Assert.Equal("", Judge(alone.Saying(said, 12)));
        Assert.Equal("SlowFailover", Judge(alone.Saying(said, 12, 30)));
        Assert.Equal(
            "SlowFailover",
            Judge((Killed with { Strikes = [.. Killed.Strikes, CutOff(10, 20, New, Third)] }).Saying(said, 12))
        );
    }

    [Theory]
    [InlineData(1, 12, "")]
    [InlineData(1, 2, "SlowFailover")]
    [InlineData(2, 12, "SlowFailover")]
    public void Require_may_refuse_only_if_no_manager_watched_the_failure(int managers, double restart, string expected)
    {
        var placement = Placement.Simple(4) with { Managers = [.. Enumerable.Repeat(2, managers)] };
        var settings = new Settings { LossPolicy = "require", Waiting = Waiting.OneReplica };
        var facts = Killed with { Strikes = [Hit(FaultKind.ManagerKill, Boss, 1, restart), .. Killed.Strikes] };
        Assert.Equal(expected, Judge(facts.With(placement).With(settings).Saying(Said("DataLossPolicy is require"))));
    }

    [Fact]
    public void A_fence_that_outlasts_its_cause_breaks_G4()
    {
        var facts = Facts(null, CutOff(10, 20, Boss)) with
        {
            Fences = [new Fence(Old, At(22))],
            Outages = [Between(21.9, 100)],
        };
        Assert.Equal("StaleDecision", Judge(facts));
    }

    [Fact]
    public void An_outage_after_a_promotion_breaks_G5() =>
        Assert.Equal(
            Guarantee.G5,
            Assert.Single(OutageRules.Judge(Killed with { Promotions = [new Promotion(Old, New, At(11))] })).Guarantee
        );

    [Theory]
    [InlineData(12, "")]
    [InlineData(18, "FalseHealth")]
    public void Healthy_is_wrong_while_no_client_can_commit(double until, string expected)
    {
        var facts = Facts(null) with { Outages = [Between(10, until)] };
        Assert.Equal(expected, Judge(facts.Saying(Said() with { IsHealthy = true })));
    }

    private static string Judge(RoundFacts facts) => OutageRules.Judge(facts).Kinds();
}
