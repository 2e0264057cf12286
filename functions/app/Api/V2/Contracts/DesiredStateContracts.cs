using Ham4Db.Core.Reconciliation;

namespace Ham4Db.Functions.Api;

/// <summary>What a cluster should look like, and how it differs from that.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Desired">The desired state.</param>
/// <param name="Differences">The differences, as last probed.</param>
internal sealed record DesiredStateView(string ClusterId, DesiredView Desired, IReadOnlyList<Difference> Differences);

/// <summary>A change of the desired state. What is left out stays.</summary>
/// <param name="Acknowledgers">The number of replicas that a commit waits for; 0 for asynchronous replication.</param>
/// <param name="WhenTooFew">What happens while fewer replicas can acknowledge.</param>
/// <param name="Adopt">Accept the cluster as it is now.</param>
internal sealed record DesiredStateBody(int? Acknowledgers, ShortfallPolicy? WhenTooFew, bool? Adopt);
