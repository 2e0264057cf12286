namespace Ham4Db.Core.Health;

/// <summary>One reason why a cluster is not healthy.</summary>
/// <param name="Code">Its stable name, such as <c>replica-not-replicating</c>.</param>
/// <param name="State">The verdict that it alone would lead to.</param>
/// <param name="Description">What is wrong.</param>
/// <param name="Command">The command to run next; empty if there is none.</param>
public sealed record HealthReason(string Code, HealthState State, string Description, string Command);
