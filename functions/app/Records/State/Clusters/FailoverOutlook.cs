using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Records;

// The failover forecast. Its name is a schema of the API, and stays.
/// <summary>What would happen if the primary died now, so that a cluster that could not fail over is known before it has to.</summary>
/// <param name="Candidate">Who would take over; null when nobody may.</param>
/// <param name="Blockers">What would forbid it.</param>
public sealed record FailoverOutlook(InstanceKey? Candidate, IReadOnlyList<PlanBlocker> Blockers)
{
    /// <summary>Applications could not commit on the new primary.</summary>
    public bool BlocksCommits { get; init; }
}
