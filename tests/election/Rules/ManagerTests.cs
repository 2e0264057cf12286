using Ham4Db.Election.Tests.Model;
using static Ham4Db.Election.Tests.Rules.Samples;

namespace Ham4Db.Election.Tests.Rules;

/// <summary>The manager's rules that the model's random runs do not depend on.</summary>
public sealed class ManagerTests
{
    private static readonly TermRecord First = Record(term: 1, "db1");

    [Theory, InlineData(1, null), InlineData(2, Obstacle.CommitsMayBeMissing)]
    public void The_last_copy_wins_unless_an_opened_term_is_missing_from_it(long settled, Obstacle? obstacle)
    {
        var restored = Three
            .Voters()
            .Select(name => Sealed(name, Record(settled, "db1")) with { Debt = Position.EndOf(settled) });

        var verdict = Safety.Judge(new(restored), acceptsLoss: false);

        Assert.Equal((obstacle, obstacle is null), (verdict.Obstacle, verdict.MayLoseCommits));
    }

    [Fact]
    public void An_operator_can_accept_a_loss_but_not_a_second_writer()
    {
        var restored = Sealed("db2", First) with { Debt = Position.EndOf(1) };
        var two = new Survey([restored, Sealed("db3", First)]);

        Assert.Equal(["db1", "db2"], Safety.Judge(two, acceptsLoss: false).Awaited);
        Assert.True(Safety.Judge(two, acceptsLoss: true) is { Obstacle: null, MayLoseCommits: true });
        Assert.Equal(Obstacle.NoMajority, Safety.Judge(new([restored]), acceptsLoss: true).Obstacle);
    }

    [Fact]
    public void A_primary_is_not_renewed_past_a_term_that_another_may_have_led()
    {
        var live = Sealed("db1", First) with { Activity = Activity.Open };

        var verdict = Safety.Judge(new([live, Sealed("db3", First, Record(term: 2, "db2"))]), acceptsLoss: false);

        Assert.Equal(Obstacle.AnotherPrimary, verdict.Obstacle);
    }

    [Theory, InlineData("db1", true), InlineData("db4", false)]
    public void A_term_with_other_voters_is_finished_only_with_a_majority_of_the_former_ones(
        string other,
        bool finishes
    )
    {
        var second = Record(term: 2, "db2", RulesOf(revision: 2, "db1", "db2", "db4"));
        var survey = new Survey([Sealed("db2", First, second), Sealed(other, First, second)]);

        Assert.Equal(finishes, DecisionTable.Decide(survey, new(second.Rules)) is Finish);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_term_is_led_only_after_a_majority_has_stored_its_record(bool isOvertaken)
    {
        var state = new VoterState
        {
            Id = "db2",
            IsEnrolled = true,
            Promised = 2,
            Records = [First, Record(term: 2, "db2")],
        };
        var server = new ScriptedServer(ServerRole.Inert, Base);
        using var candidate = new Voter("db2", state, _ => Task.CompletedTask, server, new Clock(), Guid.Empty);
        var pass = new ElectionPass(member =>
            member.Name == "db2" ? candidate : new Peer(Sealed(member.Name, First), isOvertaken)
        );

        Assert.IsType<Finish>(await pass.RunAsync(new(Three)));

        Assert.Equal(!isOvertaken, server.Changes.Contains("lead"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_silent_agent_ends_a_term_that_nobody_has_joined_unless_that_only_renews(bool isRenewal)
    {
        var second = Record(term: 2, "db1") with { Base = isRenewal ? null : Base };
        var survey = new Survey([
            Sealed("db2", First, second) with
            {
                PromiseAge = TimeSpan.FromSeconds(3),
            },
            Sealed("db3", First) with
            {
                Activity = Activity.Following,
            },
        ]);

        var decision = DecisionTable.Decide(survey, new(Three));

        Assert.Equal(isRenewal, decision is Wait { Obstacle: Obstacle.PrimaryMayWork });
        Assert.Equal(!isRenewal, decision is Elect);
    }

    // An overtaken agent promises a later term between the look and the assignment.
    private sealed class Peer(Report report, bool isOvertaken) : IVoter
    {
        public Task<Report?> LookAsync() => Task.FromResult<Report?>(report);

        public Task<Report?> AssignAsync(TermRecord record, IReadOnlyList<TermRecord> earlier, long settled) =>
            Task.FromResult(isOvertaken ? null : report);

        public Task<Report?> PromiseAsync(long term, bool keepsLeading, Ticket ticket) =>
            throw new NotSupportedException();

        public Task<Report?> EnrollAsync(TermRecord record, Ticket ticket) => throw new NotSupportedException();

        public Task<Report?> WithdrawAsync(long charter) => throw new NotSupportedException();

        public Task<Report?> LeadAsync(long term) => throw new NotSupportedException();

        public Task<Report?> PauseAsync(long term, TimeSpan budget, Ticket ticket) => throw new NotSupportedException();
    }
}
