using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Workload;
using static Ham4Db.Faults.Tests.JudgeTests.Made;

namespace Ham4Db.Faults.Tests.JudgeTests;

public sealed class LossRulesTests
{
    private static readonly RoundFacts Killed = Facts(11, Hit(FaultKind.Kill, Old, 10));

    [Theory]
    [InlineData("Nobody", "prefer", 9.5, "")]
    [InlineData("Nobody", "prefer", 5, "LostRows")]
    [InlineData("OneReplica", "prefer", 9.5, "LostRows")]
    [InlineData("Nobody", "require", 9.5, "LostRows")]
    public void A_reported_loss_must_also_be_allowed(string waiting, string policy, double at, string expected)
    {
        var settings = new Settings { Waiting = Enum.Parse<Waiting>(waiting), LossPolicy = policy };
        Assert.Equal(expected, Judge(Killed.With(settings).Reporting("possible"), Row(Old, at)));
    }

    [Fact]
    public void An_allowed_loss_must_also_be_reported()
    {
        Assert.Equal("SilentLoss", Judge(Killed, Row(Old, 9.5)));
        Assert.Equal("SilentLoss", Judge(Killed.Reporting("none"), Row(Old, 9.5)));
    }

    [Fact]
    public void Rows_of_a_replaced_primary_are_not_excused()
    {
        var facts = Facts(21, CutOff(10, 40, Old));
        Assert.Equal("SilentLoss", Judge(facts.Reporting("none"), Row(Old, 30)));
        Assert.Equal(
            "LostRows",
            Judge(facts.Reporting("known").With(new Settings { LossPolicy = "require" }), Row(Old, 30))
        );
        Assert.Equal("", Judge(facts.Reporting("known"), Row(Old, 30)));
    }

    [Theory]
    [InlineData("possible", "UncorrectedLoss")]
    [InlineData("known", "")]
    public void The_verdict_is_corrected_when_the_old_primary_returns(string verdict, string expected)
    {
        var row = Row(Old, 9.5);
        Assert.Equal(expected, LossRules.Judge(Killed.Reporting(verdict), [row], new HashSet<long> { row.Id }).Kinds());
    }

    [Fact]
    public void A_primary_that_keeps_its_role_with_an_older_state_must_be_shown()
    {
        var facts = Facts(null, Hit(FaultKind.OldCopy, Old, 10, 11));
        Assert.Equal("SilentLoss", Judge(facts, Row(Old, 9)));
        Assert.Equal("", Judge(facts.Saying(Said() with { Diverged = [Old] }), Row(Old, 9)));
    }

    [Fact]
    public void A_forecast_is_held_against_the_product()
    {
        var facts = Facts(11, Hit(FaultKind.Kill, Old, 10) with { PromisedNoLoss = true });
        Assert.Equal("FalseForecast", Judge(facts.Reporting("possible"), Row(Old, 9.9)));
    }

    private static string Judge(RoundFacts facts, Acknowledged row) =>
        LossRules.Judge(facts, [row], new HashSet<long>()).Kinds();
}
