namespace Ham4Db.Core.Model;

/// <summary>What would happen if a running server were started with its current files.</summary>
/// <param name="Problem">Why it could not start; empty if it could.</param>
/// <param name="StandbyLimits">Its <see cref="InstanceSnapshot.StandbyLimits"/> after that start.</param>
public sealed record StartCheck(string Problem, IReadOnlyDictionary<string, int> StandbyLimits);
