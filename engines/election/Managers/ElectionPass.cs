namespace Ham4Db.Election.Managers;

/// <summary>
/// Looks, decides and carries out one decision. It stores nothing, and may be interrupted anywhere: the next pass, on any
/// manager, finishes the term or begins a higher one.
/// </summary>
/// <param name="voterOf">The agent of a member.</param>
public sealed class ElectionPass(Func<Member, IVoter> voterOf)
{
    private static readonly TimeSpan TermChangePatience = TimeSpan.FromSeconds(10);

    /// <summary>What the enrolled agents reported at the start of the latest pass.</summary>
    public Survey Seen { get; private set; } = new([]);

    /// <summary>Runs one pass.</summary>
    /// <returns>
    /// <see cref="Keep"/> while a primary leads, <see cref="Finish"/> while a term begins, <see cref="Wait"/> or
    /// <see cref="Ended"/>. It is <see cref="Elect"/> only if the intent forbids that.
    /// </returns>
    public async Task<Decision> RunAsync(Intent intent)
    {
        var all = await LookAsync(intent.Rules);
        var charter = intent.First?.Charter.Number
            ?? all.Reports.Select(report => report.Charter).DefaultIfEmpty().Max();
        if (all.Reports.Any(report => report.Charter > charter || (report.Charter == charter && !report.IsEnrolled)))
        {
            var remaining = all.MembersWith(intent.Rules).Where(member => all.Of(member.Name)?.IsEnrolled == true);
            await WithdrawAsync(remaining, charter);
            return new Ended();
        }

        var look = await EnrollAsync(all, charter, intent);
        Seen = look;
        var decision = DecisionTable.Decide(look, intent);
        decision = decision switch
        {
            Elect election when intent.MayElect => await ElectAsync(look, election, intent),
            Renew renewal => await RenewAsync(look, renewal, intent),
            Finish finish => await FinishAsync(look, look, finish),
            _ => decision,
        };
        // A former primary that is still in an earlier term shows its final log only when it is sealed.
        if (decision is Keep or Wait && look.Records is [.., var newest] && newest.Term == look.HighestTerm)
        {
            var stragglers = look.Reports.Where(report => Lacks(report, newest, look.Settled));
            await AssignAsync(
                stragglers.Where(report => decision is Keep || look.Settled == newest.Term),
                newest,
                look
            );
        }

        return decision;
    }

    /// <summary>Asks the members of these rules, and then any others that the agents' records name.</summary>
    public async Task<Survey> LookAsync(ClusterRules rules)
    {
        var first = await AskAsync(rules.Members, member => voterOf(member).LookAsync());
        var others = first.MembersWith(rules).Where(member => rules.Find(member.Name) is null);
        var second = await AskAsync(others, member => voterOf(member).LookAsync());
        return new Survey(first.Reports.Concat(second.Reports));
    }

    /// <summary>
    /// Ends a charter on every agent that responds, unless a term is beginning. A server that is given back between two
    /// terms stays sealed, because it cannot know whom it may follow.
    /// </summary>
    public async Task EndAsync(IReadOnlyList<Member> members, long charter)
    {
        var seen = await AskAsync(members, member => voterOf(member).LookAsync());
        if (!seen.Reports.Any(IsChangingTerm))
        {
            await WithdrawAsync(members, charter);
        }
    }

    /// <summary>Ends a charter on the agents that were down when the others left it. Only the agents' reports count.</summary>
    /// <returns>Whether every agent has responded, and none takes part in elections.</returns>
    public async Task<bool> WithdrawAbsenteesAsync(IReadOnlyList<Member> members)
    {
        var seen = await AskAsync(members, member => voterOf(member).LookAsync());
        var ended = seen.Reports.Max(report => report.IsEnrolled ? null : (long?)report.Charter) ?? 0;
        var absentees = members.Where(member =>
            seen.Of(member.Name) is { IsEnrolled: true } own && own.Charter <= ended
        );
        await WithdrawAsync(absentees, ended);
        return members.All(member => seen.Of(member.Name) is { IsEnrolled: false });
    }

    /// <summary>Lets an agent leave that was removed from its cluster while it could not be told.</summary>
    /// <param name="former">A server that the record does not name.</param>
    /// <param name="record">The record of a term that has opened.</param>
    public async Task DismissAsync(Member former, TermRecord record)
    {
        var voter = voterOf(former);
        if (await voter.LookAsync() is { IsEnrolled: true } report)
        {
            await (
                report.Charter == record.Charter.Number
                    ? voter.AssignAsync(record, [], record.Term)
                    : voter.WithdrawAsync(report.Charter)
            );
        }
    }

    private static bool IsChangingTerm(Report report) =>
        report.IsEnrolled
        && report.PromiseAge < TermChangePatience
        && (report.Acted < report.Promised || report.Activity is Activity.None or Activity.Leading);

    private static bool Lacks(Report report, TermRecord record, long settled) =>
        report.Settled < settled || report.Records.All(known => known.Term != record.Term);

    private static async Task<Survey> AskAsync(IEnumerable<Member> members, Func<Member, Task<Report?>> ask) =>
        new((await Task.WhenAll(members.Select(ask))).OfType<Report>());

    // While enough acknowledgers continue in the old term, commits wait only between the marker and their reconnect.
    private static List<string> ChooseSpared(Survey look, Renew renewal)
    {
        var current = look.Records[^1].Rules;
        var spared = current
            .AcknowledgersOf(renewal.Primary)
            .Where(name => look.Of(name)?.Activity == Activity.Following)
            .Take(current.Acknowledgments)
            .ToList();
        var rest = new Survey(look.Reports.Where(report => !spared.Contains(report.Name)));
        return Safety.Judge(rest.AfterPromises(renewal.Primary), acceptsLoss: false).Obstacle is null ? spared : [];
    }

    private Task<Survey> WithdrawAsync(IEnumerable<Member> members, long charter) =>
        AskAsync(members, member => voterOf(member).WithdrawAsync(charter));

    // An agent that is new, or has lost its file, counts only once it has taken its server over.
    private async Task<Survey> EnrollAsync(Survey all, long charter, Intent intent)
    {
        var enrolled = new Survey(all.Reports.Where(report => report.Charter == charter));
        if (
            enrolled.Reports.Count == all.Reports.Count
            || (enrolled.Records is [.., var newest] ? newest : intent.First) is not { } record
        )
        {
            return enrolled;
        }

        var outside = enrolled.MembersWith(intent.Rules).Where(member => all.Of(member.Name)?.Charter < charter);
        var joined = await AskAsync(outside, member =>
            voterOf(member).EnrollAsync(record, all.Of(member.Name)!.Ticket)
        );
        return new Survey(enrolled.Reports.Concat(joined.Reports));
    }

    private async Task<Decision> ElectAsync(Survey look, Elect election, Intent intent)
    {
        var term = Planner.TermOf(look, election);

        // A primary goes first, so that its replicas still acknowledge its last commits and receive the end of its log.
        var primaries = await PromiseAsync(look, term, look.Reports.Where(report => report.IsLive()), intent);
        var others = await PromiseAsync(look, term, look.Reports.Where(report => !report.IsLive()), intent);
        var promises = new Survey(primaries.Reports.Concat(others.Reports));
        var verdict =
            election.IsForced && promises.Best is not null
                ? new Verdict(Obstacle: null, [], [], MayLoseCommits: true)
                : Safety.Judge(promises, intent.AcceptsLoss);
        if (verdict.Obstacle is { } obstacle)
        {
            return new Wait(obstacle, verdict.Awaited);
        }

        var donor = look.MembersWith(intent.Rules).First(member => member.Name == promises.Best!.Name);
        return Planner.Plan(look, promises, verdict, election, donor) is { } record
            ? await FinishAsync(look, promises, new Finish(record))
            : new Wait(Obstacle.NoCandidate, []);
    }

    private async Task<Decision> RenewAsync(Survey look, Renew renewal, Intent intent)
    {
        var kept = await PromiseAsync(look, look.NextTerm, [look.Of(renewal.Primary)!], intent, keepsLeading: true);
        if (kept.Of(renewal.Primary)?.IsLive() != true)
        {
            return new Wait(Obstacle.PrimaryMayWork, [renewal.Primary]);
        }

        var spared = ChooseSpared(look, renewal);
        var asked = look.Reports.Where(report => report.Name != renewal.Primary && !spared.Contains(report.Name));
        var others = await PromiseAsync(look, look.NextTerm, asked, intent);
        var promises = new Survey(kept.Reports.Concat(others.Reports));
        var verdict = Safety.Judge(promises, acceptsLoss: false);
        if (verdict.Obstacle is { } obstacle)
        {
            return new Wait(obstacle, verdict.Awaited);
        }

        var record = Planner.Plan(look, promises, verdict, renewal);
        return await FinishAsync(look, promises, new Finish(record));
    }

    // A majority of each earlier term stores the record before it is led, so that every later election meets it.
    private async Task<Decision> FinishAsync(Survey look, Survey known, Finish finish)
    {
        var record = finish.Record;
        var stored = await AssignAsync(known.Reports, record, known);
        var isLed =
            record.Checked.All(voters => voters.HasMajority(stored.Reports))
            && await voterOf(record.Rules.Find(record.Primary)!).LeadAsync(record.Term) is not null;

        // Until a renewal is led, the replicas that it has spared keep the primary's commits going.
        if (isLed || !record.IsRenewal())
        {
            await AssignAsync(look.Reports.Where(report => known.Of(report.Name) is null), record, known);
        }

        return finish;
    }

    private Task<Survey> PromiseAsync(
        Survey look,
        long term,
        IEnumerable<Report> of,
        Intent intent,
        bool keepsLeading = false
    )
    {
        var tickets = of.ToDictionary(report => report.Name, report => report.Ticket);
        return AskAsync(look.MembersWith(intent.Rules).Where(member => tickets.ContainsKey(member.Name)), member =>
            voterOf(member).PromiseAsync(term, keepsLeading, tickets[member.Name])
        );
    }

    private Task<Survey> AssignAsync(IEnumerable<Report> to, TermRecord record, Survey known)
    {
        var names = to.Select(report => report.Name).ToList();
        var settled = record.IsForced ? record.Term : known.Settled;
        var earlier = known.Records.Where(one => one.Term >= settled && one.Term < record.Term).ToList();
        return AskAsync(known.MembersWith(record.Rules).Where(member => names.Contains(member.Name)), member =>
            voterOf(member).AssignAsync(record, earlier, settled)
        );
    }
}
