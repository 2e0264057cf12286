namespace Ham4Db.Election;

/// <summary>What a member does for the term in which it last acted.</summary>
public enum Activity
{
    /// <summary>It neither commits nor acknowledges. Its server may be down.</summary>
    None,

    /// <summary>It replicates from the primary.</summary>
    Following,

    /// <summary>It is the primary, and waits until enough replicas have its log.</summary>
    Leading,

    /// <summary>It is the primary, and accepts writes.</summary>
    Open,

    /// <summary>It is the primary, and has stopped writes for a switchover.</summary>
    Paused,
}

/// <summary>Proves that a request follows a recent report, so that a late one cannot stop a working primary.</summary>
/// <param name="Process">The agent's process that issued it.</param>
/// <param name="IssuedAt">A timestamp of that process's monotonic clock.</param>
public readonly record struct Ticket(Guid Process, long IssuedAt);

/// <summary>An agent's response to every request. Decisions rest on nothing else.</summary>
public sealed record Report
{
    /// <summary>The member's name.</summary>
    public required string Name { get; init; }

    /// <summary>The agent's identity.</summary>
    public required string Id { get; init; }

    /// <summary>The number of the latest charter under which it has voted.</summary>
    public long Charter { get; init; }

    /// <summary>Whether it still votes under that charter. Otherwise, it leaves its server alone.</summary>
    public bool IsEnrolled { get; init; }

    /// <summary>The highest term that it has promised or was assigned.</summary>
    public long Promised { get; init; }

    /// <summary>The latest term that it knows to have opened.</summary>
    public long Settled { get; init; }

    /// <summary>The records that it knows, from <see cref="Settled"/> on.</summary>
    public IReadOnlyList<TermRecord> Records { get; init; } = [];

    /// <summary>The last term in which it led or followed.</summary>
    public long Acted { get; init; }

    /// <summary>An upper bound on what it has acknowledged, whether or not its log still has that.</summary>
    public Position Debt { get; init; }

    /// <summary>The end of its log, applied or not. Null while the server is down or cannot tell.</summary>
    public Position? Log { get; init; }

    /// <summary>Whether it has yet to apply a part of <see cref="Log"/>.</summary>
    public bool HasBacklog { get; init; }

    /// <summary>Whether it cannot follow the promised term's primary with the data that it has.</summary>
    public bool NeedsRebuild { get; init; }

    /// <summary>What it does in <see cref="Acted"/>.</summary>
    public Activity Activity { get; init; }

    /// <summary>Whether it needs a new term, because its offsets are nearly used up or its followers need new links.</summary>
    public bool NeedsRenewal { get; init; }

    /// <summary>The time since <see cref="Promised"/> last rose.</summary>
    public TimeSpan PromiseAge { get; init; }

    /// <summary>The time since it last got a new term or applied anything.</summary>
    public TimeSpan StalledFor { get; init; }

    /// <summary>Why its latest step has failed, for people; null if it has not.</summary>
    public string? Problem { get; init; }

    /// <summary>The ticket for a promise or a pause.</summary>
    public Ticket Ticket { get; init; }

    /// <summary>Whether its server runs, but has written outside any term, so that its log counts for nothing.</summary>
    public bool IsForked { get; init; }

    /// <summary>Whether its engine cannot stream from a sealed member, so that it can lead only with the best log.</summary>
    public bool CannotFetch { get; init; }

    /// <summary>Whether its server is a primary that can still commit.</summary>
    public bool IsLive() => Activity is Activity.Leading or Activity.Open or Activity.Paused;
}
