using System.Data.Common;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests;

/// <summary>The judge finds what is wrong, and nothing else: on stories that are made up.</summary>
public sealed class VerdictTests
{
    private static readonly LabServer Old = new Nobody(0),
        New = new Nobody(1),
        Third = new Nobody(2);

    [Theory]
    [InlineData(21.0, false)] // fenced within a second after it came back
    [InlineData(22.0, true)]
    public void Two_primaries_are_wrong_when_it_lasts(double until, bool isWrong)
    {
        var facts = Story() with { Reigns = [Reign(Old, 0, 10), Reign(New, 11, 40), Reign(Old, 20, until)] };
        Assert.Equal(isWrong, Verdicts.OfReigns(facts).Any());
        // Nobody could do anything about it.
        Assert.Empty(Verdicts.OfReigns(facts with { Silences = [Between(12, 18)] }));
    }

    [Theory]
    [InlineData(FaultKind.CableCut, 16.0, false)]
    [InlineData(FaultKind.CableCut, 17.0, true)] // it had been in reach for two seconds
    [InlineData(FaultKind.ReplicaCutOff, 16.0, true)]
    public void A_primary_that_nobody_can_reach_is_no_second_one(object kind, double until, bool isWrong)
    {
        var strike = Story().Strikes[0] with
        {
            Fault = new Fault((FaultKind)kind, FaultTarget.Primary, 0, 5000),
            BackAt = TimeSpan.FromSeconds(15),
        };
        Assert.Equal(
            isWrong,
            Verdicts
                .OfReigns(Story() with { Reigns = [Reign(Old, 0, until), Reign(New, 11, 60)], Strikes = [strike] })
                .Any()
        );
    }

    [Theory]
    [InlineData(Waiting.Nobody, 9.5, false)] // the last that it said
    [InlineData(Waiting.Nobody, 5.0, true)]
    [InlineData(Waiting.OneReplica, 9.5, true)]
    public void An_acknowledged_row_may_be_missing_only_where_nothing_promises_it(
        object waiting,
        double at,
        bool isWrong
    )
    {
        var facts = Story((Waiting)waiting) with { Acknowledged = [Row(1, Old, at)] };
        Assert.Equal(
            isWrong,
            Verdicts.OfLosses(facts, New, Contents.Empty).Any(wrong => wrong.Kind == WrongKind.LostRows)
        );
    }

    [Fact]
    public void What_a_demoted_server_acknowledged_is_no_loss_of_the_failover()
    {
        var facts = Story(Waiting.OneReplica) with { Acknowledged = [Row(1, Old, 20)] };
        Assert.Empty(Verdicts.OfLosses(facts, New, Contents.Empty));
    }

    [Fact]
    public void A_forecast_is_held_against_the_product()
    {
        var facts = Story();
        facts = facts with
        {
            Strikes = [facts.Strikes[0] with { PromisedNoLoss = true }],
            Acknowledged = [Row(1, Old, 9.9)],
        };
        Assert.Equal(WrongKind.FalseForecast, Assert.Single(Verdicts.OfLosses(facts, New, Contents.Empty)).Kind);
    }

    [Fact]
    public void A_long_outage_needs_a_reason()
    {
        var facts = Story() with { Outages = [Between(10, 60)] };
        Assert.Equal(WrongKind.LongOutage, Assert.Single(Verdicts.OfOutages(facts)).Wrong!.Kind);
        var held = new Statement("", IsRecovering: false, ["deadPrimary db1"], ["it is blocked"]);
        Assert.Null(Assert.Single(Verdicts.OfOutages(facts with { Said = _ => [held] })).Wrong);
        Assert.Equal(
            WrongKind.LongOutage,
            Assert
                .Single(Verdicts.OfOutages(facts with { Said = _ => [held with { IsRecovering = true }] }))
                .Wrong!.Kind
        );
        Assert.Equal(
            WrongKind.FalseReason,
            Assert
                .Single(
                    Verdicts.OfOutages(
                        facts with
                        {
                            Said = _ => [held with { Findings = [], Reasons = ["It is downtimed."] }],
                        }
                    )
                )
                .Wrong!.Kind
        );
        Assert.Empty(Verdicts.OfOutages(facts with { Outages = [Between(10, 15)] }));
    }

    /// <summary>The old primary dies after 10 s, the new one takes writes a second later.</summary>
    private static RoundFacts Story(Waiting waiting = Waiting.Nobody) =>
        new(
            new Round
            {
                Seed = 1,
                Engine = LabEngine.MariaDb,
                SourceOf = [-1, 0, 0],
                Settings = new Settings { Waiting = waiting },
                Faults = [],
            },
            [Reign(Old, 0, 10), Reign(New, 11, 60)],
            [
                new Strike(
                    new Fault(FaultKind.Kill, FaultTarget.Primary, 0, null),
                    Old,
                    WasPrimary: true,
                    TimeSpan.FromSeconds(10)
                ),
            ],
            [],
            [],
            [],
            _ => []
        );

    private static Span Between(double from, double to) => new(TimeSpan.FromSeconds(from), TimeSpan.FromSeconds(to));

    private static Reign Reign(LabServer server, double from, double to) => new(server, Between(from, to));

    private static Acknowledged Row(long id, LabServer server, double at) =>
        new(id, "ledger", server.Index, TimeSpan.FromSeconds(at - 0.01), TimeSpan.FromSeconds(at));

    private sealed class Nobody(int index) : LabServer(index, null!)
    {
        public override string DataFolder => throw new NotSupportedException();

        public override DbConnection NewClient() => throw new NotSupportedException();

        public override Task<ServerStatus> LookAsync(DbConnection connection) => throw new NotSupportedException();

        protected override Task LaunchAsync(bool isWritable) => throw new NotSupportedException();
    }
}
