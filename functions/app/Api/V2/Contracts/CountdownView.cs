namespace Ham4Db.Functions.Api;

/// <summary>How long a primary that does not respond keeps its role.</summary>
/// <param name="RemainingSeconds">Until the earliest automatic failover; null if no failover waits for time to pass.</param>
internal sealed record CountdownView(double? RemainingSeconds);
