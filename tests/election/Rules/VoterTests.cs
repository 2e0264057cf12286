using Ham4Db.Election.Tests.Model;
using static Ham4Db.Election.Tests.Rules.Samples;

namespace Ham4Db.Election.Tests.Rules;

/// <summary>The agent's rules that the model's random runs do not depend on. The agent is that of db2.</summary>
public sealed class VoterTests
{
    private static readonly TermRecord Led = Record(term: 2, "db2");
    private static readonly VoterState Assigned = new()
    {
        Id = "db2",
        IsEnrolled = true,
        Promised = 2,
        Records = [Led],
    };
    private static readonly VoterState Leading = Assigned with { Acted = 2, Duty = Duty.Lead, Seen = new(2, 20) };

    private readonly Clock _clock = new();

    [Fact]
    public async Task A_record_for_another_agent_on_its_host_is_refused()
    {
        using var voter = VoterOf(new() { Id = "reinstalled", IsEnrolled = true }, new(ServerRole.Inert, Base));

        Assert.Null(await voter.AssignAsync(Led, [], settled: 1));
    }

    [Theory, InlineData(2, true), InlineData(3, false)]
    public async Task A_term_is_led_only_without_a_later_promise(long promised, bool leads)
    {
        var server = new ScriptedServer(ServerRole.Inert, Base);
        using var voter = VoterOf(Assigned with { Promised = promised }, server);

        await voter.LeadAsync(term: 2);

        Assert.Equal(leads, server.Changes.Contains("lead"));
    }

    [Fact]
    public async Task A_new_process_seals_before_it_reports_a_stored_promise()
    {
        var server = new ScriptedServer(ServerRole.Inert, Base);
        using var voter = VoterOf(Assigned, server);

        await voter.LookAsync();

        Assert.Equal(["seal"], server.Changes);
    }

    [Theory]
    [InlineData(2, 2, 20, "lead")]
    [InlineData(3, 2, 20, "seal")]
    [InlineData(2, 2, 19, "seal")]
    [InlineData(2, 3, 20, "seal")]
    public async Task A_restart_resumes_only_with_the_same_promise_and_log(
        long promised,
        long term,
        long offset,
        string change
    )
    {
        var server = new ScriptedServer(ServerRole.Restarted, new(term, offset));
        using var voter = VoterOf(Leading with { Promised = promised }, server);

        await voter.LookAsync();

        Assert.Equal([change], server.Changes);
    }

    [Theory]
    [InlineData(20, true, "follow")]
    [InlineData(19, true, "rebuild")]
    [InlineData(20, false, "rebuild")]
    public async Task A_follower_that_its_source_cannot_serve_is_rebuilt(long offset, bool canBeFollowed, string change)
    {
        var server = new ScriptedServer(ServerRole.Inert, new(2, 20)) { Source = new(new(2, offset), canBeFollowed) };
        using var voter = VoterOf(Assigned with { Records = [Record(term: 2, "db1")] }, server);

        await voter.WorkAsync();

        Assert.Equal(["seal", change], server.Changes);
    }

    [Theory, InlineData("boot", false), InlineData(null, true)]
    public async Task A_follower_applies_its_relay_log_before_it_takes_a_new_link(string? retention, bool follows)
    {
        var server = new ScriptedServer(ServerRole.Inert, Base)
        {
            Backlog = Base with { Offset = 9 },
            Retention = retention,
            Source = new(new(2, 20), CanBeFollowed: true),
        };
        using var voter = VoterOf(Assigned with { Records = [Record(term: 2, "db1")] }, server);

        await voter.WorkAsync();

        Assert.Equal(follows, server.Changes.Contains("follow"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_start_between_two_terms_cancels_an_earlier_stop(bool startsApplier)
    {
        var server = new ScriptedServer(ServerRole.Inert, Base)
        {
            Source = new(new(2, 20), CanBeFollowed: true, IsOpen: true),
        };
        var stopped = new ReplicaRoute(Source: null, Receives: false, Applies: false);
        using var voter = VoterOf(Assigned with { Records = [Record(term: 2, "db1")], Route = stopped }, server);
        await voter.LookAsync();

        server.Start(ReplicaRoute.Direct with { Applies = startsApplier });
        await voter.WorkAsync();

        Assert.Equal(["seal", "seal", "follow"], server.Changes);
        Assert.Equal(ReplicaRoute.Direct with { Applies = startsApplier }, server.Route);
    }

    [Theory, InlineData(10, true), InlineData(9, false)]
    public async Task A_donor_gives_only_the_base(long offset, bool donates)
    {
        var server = new ScriptedServer(ServerRole.Inert, Base with { Offset = offset });
        using var voter = VoterOf(
            Assigned with
            {
                Records = [Record(term: 2, "db1") with { Donor = Three.Find("db2") }],
            },
            server
        );

        await voter.WorkAsync();

        Assert.Equal(donates, server.Changes.Contains("donate"));
    }

    [Fact]
    public async Task A_late_request_or_one_for_an_earlier_process_stops_no_primary()
    {
        var server = new ScriptedServer(ServerRole.Open, Leading.Seen);
        using var voter = VoterOf(Leading, server);
        var ticket = (await voter.LookAsync())!.Ticket;

        Assert.Null(await voter.PromiseAsync(term: 3, keepsLeading: false, ticket with { Process = Guid.NewGuid() }));
        Advance(Voter.TicketLife);
        Assert.Null(await voter.PromiseAsync(term: 3, keepsLeading: false, ticket));
        Assert.Null(await voter.PauseAsync(term: 2, TimeSpan.FromSeconds(5), ticket));

        Assert.Empty(server.Changes);
    }

    [Fact]
    public async Task A_pause_ends_after_its_first_budget_without_a_manager()
    {
        using var voter = VoterOf(Leading, new(ServerRole.Open, Leading.Seen));
        foreach (var expected in new[] { Activity.Paused, Activity.Open })
        {
            await voter.PauseAsync(term: 2, TimeSpan.FromSeconds(5), (await voter.LookAsync())!.Ticket);
            Advance(TimeSpan.FromSeconds(3));
            await voter.WorkAsync();

            Assert.Equal(expected, (await voter.LookAsync())!.Activity);
        }
    }

    [Theory, InlineData(1, true), InlineData(2, false)]
    public async Task An_agent_leaves_only_a_charter_that_another_has_left(long charter, bool leaves)
    {
        var first = Assigned.Charter with { Number = 1 };
        var left = Assigned with { Id = "db1", Charter = first, IsEnrolled = false };
        using var other = VoterOf(left, new(ServerRole.Inert, Base), "db1");
        using var absentee = VoterOf(
            Assigned with
            {
                Charter = first with { Number = charter },
            },
            new(ServerRole.Inert, Base)
        );
        var pass = new ElectionPass(member => member.Name == "db1" ? other : absentee);
        var members = RulesOf(revision: 1, "db1", "db2").Members;

        Assert.False(await pass.WithdrawAbsenteesAsync(members));

        Assert.Equal(leaves, await pass.WithdrawAbsenteesAsync(members));
        Assert.Equal(leaves, !(await absentee.LookAsync())!.IsEnrolled);
    }

    [Theory]
    [InlineData(2, ServerRole.Following, 0, true)]
    [InlineData(1, ServerRole.Following, 0, false)]
    [InlineData(2, ServerRole.Down, 9, false)]
    [InlineData(2, ServerRole.Down, 10, true)]
    public async Task Elections_do_not_end_while_a_term_begins(long acted, ServerRole role, int seconds, bool ends)
    {
        var following = Assigned with { Acted = acted, Duty = Duty.Follow, Records = [Record(term: 2, "db1")] };
        using var voter = VoterOf(following, new(role, Base));
        Advance(TimeSpan.FromSeconds(seconds));

        await new ElectionPass(_ => voter).EndAsync(RulesOf(revision: 1, "db2").Members, following.Charter.Number);

        Assert.Equal(ends, !(await voter.LookAsync())!.IsEnrolled);
    }

    private Voter VoterOf(VoterState state, ScriptedServer server, string name = "db2") =>
        new(name, state, _ => Task.CompletedTask, server, _clock, Guid.Empty);

    private void Advance(TimeSpan time)
    {
        _clock.After((long)time.TotalMilliseconds, () => { });
        _clock.RunUntil(() => false, (long)time.TotalMilliseconds);
    }
}
