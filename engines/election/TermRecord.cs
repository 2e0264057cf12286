namespace Ham4Db.Election;

/// <summary>One period in which a cluster holds elections. A pause ends it, because the data may be replaced meanwhile.</summary>
/// <param name="Number">It is higher than every earlier term and charter, and lower than every term that it elects.</param>
/// <param name="Id">A random value that tells its markers from those in a dump of another cluster.</param>
public readonly record struct Charter(long Number, Guid Id);

/// <summary>The voters of a term.</summary>
/// <param name="Ids">The identities of their agents.</param>
public sealed record Electorate(IReadOnlyList<string> Ids)
{
    /// <summary>Whether these reports come from more than half of the voters.</summary>
    public bool HasMajority(IEnumerable<Report> reports) =>
        2 * reports.Count(report => Ids.Contains(report.Id)) > Ids.Count;
}

/// <summary>The plan of one term. Only the manager that has collected the term's promises creates it, and only once.</summary>
public sealed record TermRecord
{
    /// <summary>The term's number.</summary>
    public required long Term { get; init; }

    /// <summary>The only member that may lead the term.</summary>
    public required string Primary { get; init; }

    /// <summary>The rules that hold for the whole term.</summary>
    public required ClusterRules Rules { get; init; }

    /// <summary>The identity of each member's agent, by name. An agent that has lost its state has another one.</summary>
    public required IReadOnlyDictionary<string, string> Ids { get; init; }

    /// <summary>The log that the primary must have before it leads. Null in a renewal, whose primary keeps writing.</summary>
    public Position? Base { get; init; }

    /// <summary>The member from which the primary fetches <see cref="Base"/>; null if it has that log.</summary>
    public Member? Donor { get; init; }

    /// <summary>Where each recent term ends in this term's log.</summary>
    public IReadOnlyList<Position> History { get; init; } = [];

    /// <summary>The voters of each term that the election checked. A majority of each must store this record first.</summary>
    public IReadOnlyList<Electorate> Checked { get; init; } = [];

    /// <summary>The period that the term belongs to.</summary>
    public Charter Charter { get; init; }

    /// <summary>In a first record, the members that replicate from another replica.</summary>
    public IReadOnlyList<string> Cascaded { get; init; } = [];

    /// <summary>Whether an operator has begun the term without a majority, which voids all earlier ones.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether <see cref="Base"/> may lack an acknowledged commit.</summary>
    public bool MayLoseCommits { get; init; }

    /// <summary>Whether the record only describes the cluster as it was when its elections began.</summary>
    public bool IsFirst() => Term < Charter.Number;

    /// <summary>Whether the term only changes the rules or the identities under a primary that keeps its clients.</summary>
    public bool IsRenewal() => Base is null;

    /// <summary>Whether the term's primary has everything that a log has.</summary>
    public bool Fits(Position log) => log.Term == Term || History.Any(end => end.Term == log.Term && log <= end);

    /// <summary>Whether the record was made for this agent, and not for an earlier or a later one on its host.</summary>
    public bool Names(string name, string id) => Ids.GetValueOrDefault(name) == id;

    /// <summary>The term's voters.</summary>
    public Electorate Voters() => new([.. Rules.Voters().Select(name => Ids[name])]);
}
