namespace Ham4Db.Election.Managers;

/// <summary>Creates a term's record from the responses to its promises, after <see cref="Safety"/> has accepted them.</summary>
public static class Planner
{
    // A member whose log is older than this many terms is rebuilt.
    private const int LongestHistory = 64;

    // More terms than the members that a forced term has left out can have held among themselves.
    private const long ForcedLead = 10_000;

    /// <summary>The record of a running cluster, with which a charter begins. Logs without a later marker belong to it.</summary>
    /// <param name="rules">The first rules.</param>
    /// <param name="primary">The present primary.</param>
    /// <param name="survey">A report of every member.</param>
    /// <param name="id">A random value.</param>
    public static TermRecord First(ClusterRules rules, string primary, Survey survey, Guid id) =>
        new()
        {
            Charter = new(Math.Max(survey.HighestTerm, survey.Reports.Max(report => report.Charter)) + 1, id),
            Term = survey.Of(primary)?.Log?.Term ?? 0,
            Primary = primary,
            Rules = rules,
            Ids = IdsOf(rules, survey.IdOf),
            Base = survey.Of(primary)?.Log ?? default,
        };

    /// <summary>The rules of a forced term. Its later elections could otherwise never get a majority.</summary>
    public static ClusterRules WithoutSilentVoters(ClusterRules rules, Survey survey) =>
        rules with
        {
            Members =
            [
                .. rules.Members.Select(member =>
                    survey.Of(member.Name) is null ? member with { Votes = false } : member
                ),
            ],
        };

    /// <summary>The first candidate that can reach the best log without a rebuild, and has enough acknowledgers.</summary>
    public static Report? ChooseCandidate(Survey survey, Elect election)
    {
        var history = HistoryOf(survey, survey.Best!.Log!.Value);

        // Among equal logs the last primary wins, because routers and clients already know it.
        var candidates = election.Candidates is { } names
            ? names.Select(survey.Of).OfType<Report>()
            : survey
                .Reports.OrderByDescending(report => report.Log)
                .ThenByDescending(report => report.Name == survey.Records[^1].Primary);
        return candidates.FirstOrDefault(candidate =>
            history.Any(end => end.Term == candidate.Log?.Term && candidate.Log <= end)
            && (!candidate.CannotFetch || candidate.Log == survey.Best.Log)
            && (
                election.IsForced
                    ? election.Rules.Find(candidate.Name) is { Votes: true }
                    : election.Rules.CanCommit(candidate.Name, survey.Runs)
            )
        );
    }

    /// <summary>The term that an election asks the agents to promise.</summary>
    public static long TermOf(Survey look, Elect election) => look.NextTerm + (election.IsForced ? ForcedLead : 0);

    /// <summary>The record of an election, or null if it has no candidate.</summary>
    public static TermRecord? Plan(Survey look, Survey promises, Verdict verdict, Elect election, Member donor)
    {
        if (ChooseCandidate(promises, election) is not { } candidate)
        {
            return null;
        }

        var best = promises.Best!;
        return Outline(look, promises, verdict, candidate.Name, election.Rules) with
        {
            Term = TermOf(look, election),
            IsForced = election.IsForced,
            MayLoseCommits =
                verdict.MayLoseCommits
                || promises.Records.Any(record => record.MayLoseCommits && record.Term > promises.Settled),
            Base = best.Log,
            Donor = candidate.Log == best.Log ? null : donor,
            History = HistoryOf(promises, best.Log!.Value),
        };
    }

    /// <summary>The record of a renewal. Its primary has written the whole of the last term, so every log of it fits.</summary>
    public static TermRecord Plan(Survey look, Survey promises, Verdict verdict, Renew renewal) =>
        Outline(look, promises, verdict, renewal.Primary, renewal.Rules) with
        {
            History = HistoryOf(promises, Position.EndOf(promises.Of(renewal.Primary)!.Acted)),
        };

    private static TermRecord Outline(
        Survey look,
        Survey promises,
        Verdict verdict,
        string primary,
        ClusterRules rules
    ) =>
        new()
        {
            Charter = look.Records[^1].Charter,
            Term = look.NextTerm,
            Primary = primary,
            Rules = rules,
            Ids = IdsOf(rules, name => promises.Of(name)?.Id ?? look.IdOf(name)),
            Checked = [.. verdict.OpenRecords.Select(record => record.Voters())],
        };

    private static Dictionary<string, string> IdsOf(ClusterRules rules, Func<string, string?> idOf) =>
        rules
            .Members.Where(member => idOf(member.Name) is not null)
            .ToDictionary(member => member.Name, member => idOf(member.Name)!);

    private static Position[] HistoryOf(Survey survey, Position end)
    {
        var before = survey.Records.FirstOrDefault(record => record.Term == end.Term)?.History ?? [];
        return [.. before.TakeLast(LongestHistory - 1), end];
    }
}
