namespace Ham4Db.Election.Agents;

/// <summary>What an agent has its server do in the term in which it last acted.</summary>
public enum Duty
{
    /// <summary>Nothing. The debt is final.</summary>
    None,

    /// <summary>It follows the primary.</summary>
    Follow,

    /// <summary>It is the primary.</summary>
    Lead,

    /// <summary>It must stop, and the debt is settled once its sealed server shows its log.</summary>
    Stop,
}

/// <summary>The agent's file. It is flushed to disk before the agent acts on it or reports it.</summary>
public sealed record VoterState
{
    /// <summary>A random identity. An agent that has lost this file has forgotten its promises, so it gets a new one.</summary>
    public required string Id { get; init; }

    /// <summary>The latest charter under which it has voted.</summary>
    public Charter Charter { get; init; }

    /// <inheritdoc cref="Report.IsEnrolled"/>
    public bool IsEnrolled { get; init; }

    /// <summary>Whether the server's settings have yet to follow a change of <see cref="IsEnrolled"/>.</summary>
    public bool OwesSettings { get; init; }

    /// <inheritdoc cref="Report.Promised"/>
    public long Promised { get; init; }

    /// <inheritdoc cref="Report.Settled"/>
    public long Settled { get; init; }

    /// <inheritdoc cref="Report.Records"/>
    public IReadOnlyList<TermRecord> Records { get; init; } = [];

    /// <inheritdoc cref="Report.Acted"/>
    public long Acted { get; init; }

    /// <summary>What the server does in <see cref="Acted"/>.</summary>
    public Duty Duty { get; init; }

    /// <summary>An upper bound on what the server had acknowledged before its current duty.</summary>
    public Position Debt { get; init; }

    /// <summary>A recent end of the log during the duty. A log that is shorter afterward was restored.</summary>
    public Position Seen { get; init; }

    /// <summary>The value of <see cref="ServerLook.Retention"/> when a follower's duty began.</summary>
    public string? Retention { get; init; }

    /// <summary>The server process that has taken up the duty. What changes in that process is an operator's doing.</summary>
    public string? Process { get; init; }

    /// <summary>How the server replicates whenever it follows.</summary>
    public ReplicaRoute Route { get; init; } = ReplicaRoute.Direct;

    /// <summary>The record of a term, or null.</summary>
    public TermRecord? RecordOf(long term) => Records.FirstOrDefault(record => record.Term == term);

    /// <summary>How far the promised term's primary has what this server may have acknowledged; null if that is unknown.</summary>
    public Position? FindSharedEnd() =>
        IsEnrolled && RecordOf(Promised) is { } record
            ? record
                .History.Append(Position.EndOf(record.Term))
                .Cast<Position?>()
                .LastOrDefault(end => end!.Value.Term <= Acted)
            : null;

    /// <summary>The state in which the duty must end.</summary>
    public VoterState Stopping() => Duty == Duty.None ? this : this with { Duty = Duty.Stop };

    /// <summary>The state with more records, and without those before the latest term that has opened.</summary>
    public VoterState Learning(IEnumerable<TermRecord> records, long settled)
    {
        var latest = Math.Max(Settled, settled);
        var known = Records.Concat(records).DistinctBy(record => record.Term);
        return this with
        {
            Settled = latest,
            Records = [.. known.Where(record => record.Term >= latest).OrderBy(record => record.Term)],
        };
    }

    /// <summary>The debt if the duty ended now. If the log may have lost its end, the debt covers the whole term.</summary>
    public Position DebtAt(ServerLook server)
    {
        if (Duty == Duty.None)
        {
            return Debt;
        }

        var isIntact = server.Log >= Seen && (Retention is null || Retention == server.Retention);
        return Position.Max(Debt, isIntact ? server.Log!.Value : Position.EndOf(Acted));
    }
}
