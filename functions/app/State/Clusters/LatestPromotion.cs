namespace Ham4Db.Functions.State.Clusters;

/// <summary>Who became the primary last.</summary>
/// <param name="Key">The instance.</param>
/// <param name="At">When its recovery ended (UTC).</param>
public sealed record LatestPromotion(InstanceKey Key, DateTimeOffset At) : StoredRecord
{
    /// <summary>The epoch of the promotion; 0 in rows of releases that did not record it.</summary>
    public long Epoch { get; init; }

    /// <summary>Whether the member's snapshot was taken after this promotion.</summary>
    public bool Precedes(ClusterMember member) =>
        Epoch > 0 && member.ProbedAfterEpoch is { } probed ? probed >= Epoch : member.Snapshot.SeenAt >= At;
}
