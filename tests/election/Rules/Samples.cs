namespace Ham4Db.Election.Tests.Rules;

/// <summary>Records and reports of members whose identities are their names.</summary>
internal static class Samples
{
    public static readonly Position Base = new(1, 10);

    public static readonly ClusterRules Three = RulesOf(revision: 1, "db1", "db2", "db3");

    public static ClusterRules RulesOf(long revision, params string[] names) =>
        new(revision, [.. names.Select(name => new Member(name, name, Port: 1))]);

    public static TermRecord Record(long term, string primary, ClusterRules? rules = null) =>
        new()
        {
            Term = term,
            Primary = primary,
            Rules = rules ?? Three,
            Ids = (rules ?? Three).Members.ToDictionary(member => member.Name, member => member.Name),
            Base = Base,
            History = [Base],
            Checked = [new([.. Three.Voters()])],
        };

    public static Report Sealed(string name, params TermRecord[] records) =>
        new()
        {
            Name = name,
            Id = name,
            IsEnrolled = true,
            Promised = records[^1].Term,
            Settled = records[0].Term,
            Records = records,
            Acted = records[0].Term,
            Debt = Base,
            Log = Base,
        };
}
