namespace Ham4Db.Core.Health;

/// <summary>A setting or decision that keeps a failover from starting automatically.</summary>
/// <param name="Description">What it is.</param>
/// <param name="Command">The command that ends it; empty if there is none.</param>
public sealed record FailoverHold(string Description, string Command);
