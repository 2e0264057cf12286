namespace Ham4Db.Core.Protection;

/// <summary>Whether a cluster has the setup that the guarantees are made for. It is independent of the cluster's health.</summary>
/// <param name="IsProtected">It lacks nothing.</param>
/// <param name="Lacks">What it lacks, in the order of the conditions. What is unknown counts as lacking.</param>
public sealed record ClusterProtection(bool IsProtected, IReadOnlyList<ProtectionLack> Lacks);
