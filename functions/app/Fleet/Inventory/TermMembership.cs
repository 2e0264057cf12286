using System.Text.RegularExpressions;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Finds the cluster of a newly discovered server from its agent's term. After the store is lost in the middle of a
/// failover, replication no longer links the members, and each part would become a cluster of its own.
/// </summary>
public sealed partial class TermMembership(AgentTerms terms, FleetStore store)
{
    /// <summary>The cluster's ID; null if the server has no term, or has left that cluster.</summary>
    public async Task<string?> FindClusterAsync(InstanceSnapshot server, CancellationToken cancellationToken)
    {
        if (await terms.FindOwnAsync(server.Key) is not var (keptId, copy) || !HasItsRole(server, copy))
        {
            return null;
        }

        var directory = await store.Directory.GetAsync(cancellationToken);
        var known = copy
            .Desired.Members.Select(member => directory.Find(member.Key))
            .FirstOrDefault(entry => entry is not null);
        var clusterId = known?.ClusterId ?? keptId;
        if (!GeneratedId().IsMatch(clusterId))
        {
            return null;
        }

        // The agent of a forgotten server keeps its last copy, so a store that has a protected term knows better.
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        return state.TermRevision == 0 || TermCopy.MembersOf(state).Contains(server.Key) ? clusterId : null;
    }

    // Any other server that accepts writes is in use as a cluster of its own.
    private static bool HasItsRole(InstanceSnapshot server, ClusterState copy) =>
        server.IsReadOnly || server.Key == copy.Term!.Key || server.Key == TermCopy.FindCandidate(copy);

    [GeneratedRegex(@"\A[a-z]{1,16}-[0-9a-f]{10}\z", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex GeneratedId();
}
