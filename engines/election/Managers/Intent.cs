namespace Ham4Db.Election.Managers;

/// <summary>What a manager wants. It decides when an election happens and who wins, but never whether that is safe.</summary>
/// <param name="Rules">The desired rules. They are ignored if the agents know a later revision.</param>
public sealed record Intent(ClusterRules Rules)
{
    /// <summary>The first record of the charter; null to take the agents' latest charter.</summary>
    public TermRecord? First { get; init; }

    /// <summary>False if the pass must only name an election that is due, because no recovery has been opened for it.</summary>
    public bool MayElect { get; init; } = true;

    /// <summary>A random wait after another manager's promise. Managers that retry together would split every vote.</summary>
    public TimeSpan Backoff { get; init; }

    /// <summary>The members that may be promoted, most preferred first. Null allows every voter, latest log first.</summary>
    public IReadOnlyList<string>? Candidates { get; init; }

    /// <summary>The term whose primary the promotion gate has found dead. A later term is not affected.</summary>
    public long? FailedTerm { get; init; }

    /// <summary>The member to switch over to, once the primary has paused and that member has its whole log.</summary>
    public string? SwitchTo { get; init; }

    /// <summary>Whether a copy of the primary is wanted, which its waiting commits would block.</summary>
    public bool CopiesPrimary { get; init; }

    /// <summary>Whether a commit waits on a primary that is not open, as its agent's first one may.</summary>
    public bool HasWaitingCommit { get; init; }

    /// <summary>Whether an operator accepts that commits may be lost.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>Whether an operator vouches that the members that do not respond are down, and accepts any loss.</summary>
    public bool IsForced { get; init; }
}
