using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>
/// Compares an indirect candidate with the replicas above it. Without GTIDs its coordinates refer to its own source's
/// binary log, so each link up to the old primary is compared separately.
/// </summary>
static class UpstreamPositions
{
    /// <summary>A reachable replica that may have transactions that the candidate has not received; null if none.</summary>
    public static ClusterMember? FindAhead(FailoverContext context, ClusterMember candidate)
    {
        if (context.IsDirect(candidate))
        {
            return null;
        }

        List<ClusterMember> chain = [candidate];
        while (!context.IsDirect(chain[^1]))
        {
            chain.Add(context.Topology.SourceOf(chain[^1].Key)!);
        }

        var top = chain[^1];
        foreach (var (replica, source) in chain.Zip(chain.Skip(1)))
        {
            // While changes still flow, the two snapshots are of different moments and prove nothing.
            var isFlowing = IsReceiving(top) && IsReceiving(replica);
            if (source.IsLastCheckValid && !isFlowing && !HasReceivedAll(replica, source))
            {
                return source;
            }
        }

        return context.Tree.FirstOrDefault(other =>
            other.IsLastCheckValid && LogPositions.IsAhead(context, other, top)
        );
    }

    static bool IsReceiving(ClusterMember member) =>
        member is { IsLastCheckValid: true, Snapshot.Replication.Receiver: ReplicationThreadState.Running };

    static bool HasReceivedAll(ClusterMember replica, ClusterMember source) =>
        source.Snapshot.Replication is { } upstream
        && replica.Snapshot.Replication is { } own
        && upstream.Executed.CompareTo(upstream.Read) >= 0
        && own.Read.CompareTo(source.Snapshot.BinlogPosition) >= 0;
}
