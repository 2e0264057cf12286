using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using static Ham4Db.Faults.Tests.JudgeTests.Made;

namespace Ham4Db.Faults.Tests.JudgeTests;

public sealed class WriterRulesTests
{
    private static readonly RoundFacts Split = Facts(21, CutOff(10, 40, Old)) with
    {
        Reigns = [new Reign(Old, Between(0, 40.5)), new Reign(New, Between(21, 100))],
        Acknowledged = [.. Rows(Old, 1, 40), .. Rows(New, 21, 99)],
    };

    [Theory]
    [InlineData(21, "")]
    [InlineData(22, "TwoPrimaries")]
    public void A_primary_that_returns_writable_is_fenced_at_once(double until, string expected)
    {
        var facts = Facts(11, Hit(FaultKind.Kill, Old, 10, 20)) with
        {
            Reigns =
            [
                new Reign(Old, Between(0, 10)),
                new Reign(New, Between(11, 100)),
                new Reign(Old, Between(20, until)),
            ],
        };
        Assert.Equal(expected, Judge(facts));
        Assert.Equal("", Judge(facts with { Strikes = [.. facts.Strikes, Hit(FaultKind.ManagerKill, Boss, 15, 30)] }));
    }

    [Fact]
    public void With_agents_a_report_does_not_excuse_two_writers()
    {
        var facts = Split.Saying(Said() with { WarnsOfUnfenced = true }) with
        {
            Round = Split.Round with { ExpectsSelfFencing = true },
        };
        Assert.Equal("TwoPrimaries", Judge(facts));
        Assert.Equal("", Judge(facts with { Acknowledged = [.. Rows(Old, 1, 15), .. Rows(New, 21, 99)] }));
    }

    [Fact]
    public void A_primary_that_is_cut_off_must_be_reported_as_not_fenced()
    {
        Assert.Equal("UnreportedFence", Judge(Split));
        Assert.Equal("UnreportedFence", Judge(Split.Reporting("possible", "It is not fenced.")));
        Assert.Equal("", Judge(Split.Saying(Said() with { WarnsOfUnfenced = true }, 22, 41)));
    }

    [Fact]
    public void Under_require_a_report_does_not_excuse_two_writers()
    {
        var facts = Split.Saying(Said() with { WarnsOfUnfenced = true }).With(new Settings { LossPolicy = "require" });
        Assert.Equal("TwoPrimaries", Judge(facts));
        Assert.Equal("", Judge(facts with { Acknowledged = [.. Rows(Old, 1, 9), .. Rows(New, 21, 99)] }));
    }

    [Fact]
    public void Commits_count_even_if_the_server_calls_itself_read_only() =>
        Assert.Equal("TwoPrimaries", Judge(Facts(21) with { Acknowledged = Split.Acknowledged }));

    [Theory]
    [InlineData(49, 51, "")]
    [InlineData(53, 51, "TwoPrimaries TwoPrimaries")]
    [InlineData(45, 47, "TwoPrimaries")]
    public void A_commit_between_two_looks_dates_a_promotion_for_both_servers(
        int lastOfNew,
        int firstOfOld,
        string expected
    )
    {
        var facts = Facts(21) with { Acknowledged = [.. Rows(New, 22, lastOfNew), .. Rows(Old, firstOfOld, 99)] };
        var back = new Promotion(New, Old, At(55)) { NotBefore = At(50) };
        facts = facts with
        {
            Round = facts.Round with { ExpectsSelfFencing = true },
            Promotions = [.. facts.Promotions, back.DateBy(facts.Acknowledged)],
        };
        Assert.Equal(expected, Judge(facts));
    }

    private static string Judge(RoundFacts facts) => WriterRules.Judge(facts).Kinds();
}
