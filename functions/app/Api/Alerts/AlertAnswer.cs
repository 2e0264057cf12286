namespace Ham4Db.Functions.Api;

/// <summary>What came of a message with alerts.</summary>
/// <param name="Probed">Instances that were probed, and that are probed by who watches them within a second.</param>
/// <param name="Ignored">Alerts that name nothing that is known or allowed.</param>
public sealed record AlertAnswer(IReadOnlyList<ProbedInstance> Probed, IReadOnlyList<IgnoredAlert> Ignored);

/// <summary>An instance that was probed because of an alert.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Answered">It answered.</param>
/// <param name="Problem">Why it did not; empty when it did.</param>
public sealed record ProbedInstance(InstanceKey Instance, bool Answered, string Problem);

/// <summary>An alert because of which nothing was probed.</summary>
/// <param name="Alert">What it calls itself.</param>
/// <param name="Reason">Why, in words.</param>
public sealed record IgnoredAlert(string Alert, string Reason);
