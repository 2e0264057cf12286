namespace Ham4Db.Core.Health;

/// <summary>The health of a cluster.</summary>
/// <param name="State">The worst state among the reasons.</param>
/// <param name="Reasons">Why the cluster is not healthy, worst first.</param>
/// <param name="IsFailoverReady">If the primary died now, it would be replaced automatically.</param>
public sealed record ClusterHealth(HealthState State, IReadOnlyList<HealthReason> Reasons, bool IsFailoverReady);
