namespace Ham4Db.Core.Model;

/// <summary>What would happen if a running server were started with its current files.</summary>
/// <param name="Problem">Why it could not start; empty if it could.</param>
/// <param name="StandbyLimits">Its <see cref="InstanceSnapshot.StandbyLimits"/> after that start.</param>
public sealed record StartCheck(string Problem, IReadOnlyDictionary<string, int> StandbyLimits)
{
    /// <summary>Why it could not open a replication connection to its next source; empty if it could, null if untested.</summary>
    public string? ReplicationLoginProblem { get; init; }

    /// <summary>Why its agent could not query that source; otherwise empty.</summary>
    public string ManagerLoginProblem { get; init; } = "";
}
