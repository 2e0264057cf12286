using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>A time in which every answer of a server said that it accepts writes as a primary.</summary>
/// <param name="Server">Its host.</param>
/// <param name="Sure">From the first such answer to the last question that was answered so: it surely held throughout.</param>
internal sealed record Reign(string Server, Span Sure);

/// <summary>The primary role moved: a replica became a writable primary.</summary>
/// <param name="From">The host that had the role.</param>
/// <param name="To">The host that got it.</param>
/// <param name="At">When the judge or a client first saw it.</param>
/// <param name="IsByOperator">The lab did it with SQL.</param>
internal sealed record Promotion(string From, string To, TimeSpan At, bool IsByOperator = false)
{
    /// <summary>The last time at which the server is known to have been no primary; null if that is unknown.</summary>
    public TimeSpan? NotBefore { get; init; }

    /// <summary>Dates it by a commit between two looks of the judge. The former primary's time ends that much earlier too.</summary>
    public Promotion DateBy(IEnumerable<Acknowledged> rows) =>
        this with
        {
            At = rows.Where(row => row.Server == To && row.SentAt >= NotBefore).Select(row => row.At).Append(At).Min(),
        };
}

/// <summary>The server that had the primary role was made read-only.</summary>
internal sealed record Fence(string Server, TimeSpan At);

/// <summary>A time in which a replica said that it was receiving from a source.</summary>
internal sealed record Following(string Replica, string Source, Span Span);

/// <summary>What one manager said, and for how long.</summary>
internal sealed record Testimony(string Manager, Span Span, Statement Said);
