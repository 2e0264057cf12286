namespace Ham4Db.Core.Model;

/// <summary>The settings of a replica at one probe.</summary>
/// <param name="Restarts">Its <see cref="ClusterMember.Restarts"/> at that probe.</param>
/// <param name="IsReadOnly">It was read-only.</param>
/// <param name="Acknowledges">The replica side of semi-synchronous replication was enabled.</param>
/// <param name="WaitsForReplicas">The source side of semi-synchronous replication was enabled.</param>
public sealed record SeenSettings(int Restarts, bool IsReadOnly, bool Acknowledges, bool WaitsForReplicas)
{
    /// <summary>It was read-only for privileged accounts too.</summary>
    public bool IsSuperReadOnly { get; init; }

    /// <summary>Its replication was started.</summary>
    public bool IsStarted { get; init; }
}
