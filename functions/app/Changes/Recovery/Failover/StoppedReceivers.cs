using System.Collections.Concurrent;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Changes;

/// <summary>What a failover found when it stopped the replicas' receivers. Safe for concurrent use.</summary>
internal sealed class StoppedReceivers
{
    private readonly ConcurrentBag<InstanceKey> _overwritten = [];
    private readonly ConcurrentBag<InstanceKey> _failed = [];

    /// <summary>The replicas whose WAL an outdated primary has overwritten.</summary>
    public IEnumerable<InstanceKey> Overwritten => _overwritten;

    /// <summary>No attempt to stop a receiver has failed.</summary>
    public bool AreAllStopped => _failed.IsEmpty;

    /// <summary>The estimate, which no longer rules out a loss.</summary>
    public static DataLoss WithDoubt(DataLoss loss, string doubt) =>
        loss.Verdict == LossVerdict.None
            ? loss with
            {
                Verdict = LossVerdict.Possible,
                Description = doubt,
            }
            : loss with
            {
                Description = $"{doubt} {loss.Description}",
            };

    public void MarkOverwritten(InstanceKey key) => _overwritten.Add(key);

    public void MarkFailed(InstanceKey key) => _failed.Add(key);

    /// <summary>The replicas that were not stopped and are connected to their source according to fresh probes.</summary>
    public IEnumerable<InstanceKey> FindConnected(ClusterTopology topology) =>
        FindFailed(topology)
            .Where(key =>
                topology.Members.GetValueOrDefault(key)
                    is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true }
            );

    /// <summary>Whether a replica that was not stopped responds to fresh probes.</summary>
    public bool CanStopMore(ClusterTopology topology) =>
        FindFailed(topology)
            .Select(topology.Members.GetValueOrDefault)
            .Any(replica => replica is { IsLastCheckValid: true } && !IsStopped(replica));

    /// <summary>Why an unfenced primary may still have its commits acknowledged; null if fresh probes rule that out.</summary>
    public string? FindDoubt(ClusterTopology topology, InstanceKey old)
    {
        var running = FindFailed(topology)
            .Where(key => !IsStopped(topology.Members.GetValueOrDefault(key)))
            .Order()
            .ToList();
        return running.Count == 0
            ? null
            : $"{old} is not fenced, and {string.Join(", ", running)} did not stop receiving from it: acknowledged transactions may be lost.";
    }

    // A standby site acknowledges nothing, so a receiver there may keep running.
    private IEnumerable<InstanceKey> FindFailed(ClusterTopology topology) =>
        _failed.Where(key => !topology.Members.TryGetValue(key, out var member) || !topology.IsAtStandbySite(member));

    private static bool IsStopped(ClusterMember? replica) =>
        replica is { IsLastCheckValid: true, Snapshot.Replication.Receiver: ReplicationThreadState.Stopped };
}
