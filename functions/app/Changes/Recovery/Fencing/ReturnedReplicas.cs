using System.Collections.Concurrent;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Demoted instances that somebody else has made replicas again before their rejoin came, which waits for every recovery.
/// They may be promoted like any replica, and fencing one then would stop the cluster's only primary.
/// </summary>
public sealed class ReturnedReplicas(ILogger<ReturnedReplicas> logger)
{
    private readonly ConcurrentDictionary<InstanceKey, string> _returnedFrom = new();

    /// <summary>Remembers those that are seen to replicate.</summary>
    public void Note(ClusterTopology topology, ClusterState state)
    {
        foreach (var demoted in state.Demoted.Where(d => !Contains(d) && Replicates(d, topology, state)))
        {
            _returnedFrom[demoted.Key] = demoted.RecoveryUid;
            Log.ReplicatesAgain(logger, demoted.Key);
        }
    }

    /// <summary>Whether it has replicated since this demotion, with nothing known that keeps it from rejoining.</summary>
    public bool Contains(DemotedInstance demoted) =>
        demoted is { IsInvalidated: false, FilteredBy: null }
        && _returnedFrom.TryGetValue(demoted.Key, out var uid)
        && uid == demoted.RecoveryUid;

    // A candidate that failed, or a member of a circle, may still follow the primary that lost its role with it.
    private static bool Replicates(DemotedInstance demoted, ClusterTopology topology, ClusterState state) =>
        demoted is { IsInvalidated: false, FilteredBy: null }
        && state.ActiveRecovery?.Uid != demoted.RecoveryUid
        && topology.Members.GetValueOrDefault(demoted.Key)
            is { IsLastCheckValid: true, Snapshot: { IsReadOnly: true, Replication.IsRunning: true } snapshot }
        && snapshot.SeenAt > demoted.At
        && topology.SourceOf(demoted.Key) is { Snapshot.IsReplica: false } source
        && !state.Demoted.Any(d => d.Key == source.Key && d.RecoveryUid == demoted.RecoveryUid);
}
