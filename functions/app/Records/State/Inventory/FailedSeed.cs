namespace Ham4Db.Functions.Records;

/// <summary>An entry of DiscoverySeeds that could not be discovered.</summary>
/// <param name="Key">Its address.</param>
/// <param name="Error">Why the last attempt failed.</param>
/// <param name="At">When that was (UTC).</param>
public sealed record FailedSeed(InstanceKey Key, string Error, DateTimeOffset At);
