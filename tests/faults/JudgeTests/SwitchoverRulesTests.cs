using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using static Ham4Db.Faults.Tests.JudgeTests.Made;

namespace Ham4Db.Faults.Tests.JudgeTests;

public sealed class SwitchoverRulesTests
{
    private static readonly RoundFacts Switched = Facts(11, Hit(FaultKind.Takeover, Old, 10, 12));

    [Theory, InlineData(15.9, ""), InlineData(16.1, "OverBudget")]
    public void Writes_may_stop_for_the_budget_and_one_second(double until, string wrong) =>
        Assert.Equal(wrong, SwitchoverRules.Judge(Switched with { Outages = [Between(10, until)] }).Kinds());

    [Theory, InlineData(false, "NeedlessRefusal"), InlineData(true, "")]
    public void A_refusal_needs_an_obstacle(bool isLocked, string wrong)
    {
        var round = Switched.Round with { Traits = isLocked ? [Trait.TableLock] : [] };
        Assert.Equal(wrong, SwitchoverRules.Judge(Switched with { Round = round, Promotions = [] }).Kinds());
    }

    [Fact]
    public void Reporting_a_loss_does_not_excuse_it() =>
        Assert.Equal(
            "LostRows",
            LossRules.Judge(Switched.Reporting("known"), [Row(Old, 13)], new HashSet<long>()).Kinds()
        );
}
