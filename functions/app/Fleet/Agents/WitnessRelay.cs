using System.Collections.Concurrent;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Asks a replica whether it still follows its primary, for a primary's agent that cannot reach the replica's agent.
/// The answer is the replica's own, so it is as good as one that the agent gets directly.
/// </summary>
internal sealed class WitnessRelay(
    EngineRegistry engines,
    LeaseRequests requests,
    BackgroundTasks background,
    TimeProvider time
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<InstanceKey, bool> _asking = new();
    private readonly ConcurrentDictionary<InstanceKey, (InstanceKey Source, long AskedAt)> _connected = new();

    /// <summary>Starts a probe without waiting for it, because a late answer to a heartbeat renews nothing.</summary>
    /// <returns>The age of the last probe that found the replica connected to its known source; null for none.</returns>
    public TimeSpan? Confirm(ClusterMember replica, InstanceKey primary)
    {
        if (_asking.TryAdd(replica.Key, true))
        {
            background.Observe(Task.Run(() => AskAsync(replica, primary)));
        }

        return _connected.TryGetValue(replica.Key, out var seen) && seen.Source == replica.Snapshot.Replication?.Source
            ? time.GetElapsedTime(seen.AskedAt)
            : null;
    }

    private async Task AskAsync(ClusterMember replica, InstanceKey primary)
    {
        try
        {
            var askedAt = time.GetTimestamp();
            requests.Note(primary);
            var outcome = await engines
                .For(replica.Key)
                .ProbeAsync(replica.Key, replica.Allow(Timeout), CancellationToken.None);
            if (outcome.Snapshot?.Replication is { IsConnected: true } channel)
            {
                _connected[replica.Key] = (channel.Source, askedAt);
            }
        }
        finally
        {
            _asking.TryRemove(replica.Key, out _);
        }
    }
}
