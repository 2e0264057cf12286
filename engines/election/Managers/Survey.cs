namespace Ham4Db.Election.Managers;

/// <summary>The reports of the agents that have responded to one round of requests, and what they know together.</summary>
public sealed class Survey
{
    /// <summary>Combines at most one report for each member.</summary>
    public Survey(IEnumerable<Report> reports)
    {
        Reports = [.. reports];
        Records = [.. Reports.SelectMany(one => one.Records).DistinctBy(one => one.Term).OrderBy(one => one.Term)];
        Settled = Reports.Select(report => report.Settled).DefaultIfEmpty().Max();
        HighestTerm = Reports.Select(report => Math.Max(report.Promised, report.Log?.Term ?? 0)).DefaultIfEmpty().Max();
        Best = Reports.Where(report => report.Log is not null).MaxBy(report => report.Log);
    }

    /// <summary>The reports.</summary>
    public IReadOnlyList<Report> Reports { get; }

    /// <summary>Every record that an agent knows, oldest first.</summary>
    public IReadOnlyList<TermRecord> Records { get; }

    /// <summary>The latest term that an agent knows to have opened.</summary>
    public long Settled { get; }

    /// <summary>The highest term of any promise or log.</summary>
    public long HighestTerm { get; }

    /// <summary>The term that the next promise is for.</summary>
    public long NextTerm => Math.Max(HighestTerm, Records.Count > 0 ? Records[^1].Charter.Number : 0) + 1;

    /// <summary>The running server with the latest log, or null.</summary>
    public Report? Best { get; }

    /// <summary>A member's report, or null.</summary>
    public Report? Of(string name) => Reports.FirstOrDefault(report => report.Name == name);

    /// <summary>A member's report if it comes from the agent that the record names, or null.</summary>
    public Report? Of(string name, TermRecord record) =>
        Of(name) is { } report && record.Names(name, report.Id) ? report : null;

    /// <summary>Whether a member's agent has responded, and knows the end of its server's log.</summary>
    public bool Runs(string name) => Of(name)?.Log is not null;

    /// <summary>The identity of a member's agent. A silent one keeps the last that it had, and an unknown one has none.</summary>
    public string? IdOf(string name) =>
        Of(name)?.Id ?? Records.LastOrDefault(record => record.Ids.ContainsKey(name))?.Ids[name];

    /// <summary>The members of these rules and of every known record, each with its latest address.</summary>
    public IEnumerable<Member> MembersWith(ClusterRules rules) =>
        rules
            .Members.Concat(Records.Reverse().SelectMany(record => record.Rules.Members))
            .DistinctBy(member => member.Name);

    /// <summary>What these agents would report after a promise, if only the given primary continued.</summary>
    public Survey AfterPromises(string? keptPrimary) =>
        new(Reports.Select(report => report.Name == keptPrimary ? report : report with { Activity = Activity.None }));
}
