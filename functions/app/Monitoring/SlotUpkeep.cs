using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Has the engine keep a cluster's replication slots from time to time, and right after a change of the primary.</summary>
public sealed class SlotUpkeep(
    MonitoredCluster cluster,
    EngineRegistry engines,
    BackgroundTasks background,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private (InstanceKey Primary, long At)? _last;
    private Task _running = Task.CompletedTask;

    /// <summary>Starts a pass if one is due, without waiting for it.</summary>
    public void Begin(ClusterTopology topology, CancellationToken cancellationToken)
    {
        if (
            topology.Primary is not { IsLastCheckValid: true, IsDemoted: false } primary
            || engines.For(primary.Key).Slots is not { } slots
        )
        {
            return;
        }

        var isDue = _last is not var (before, at) || before != primary.Key || time.GetElapsedTime(at) >= Interval;
        if (!isDue || !_running.IsCompleted || !MayChange(topology))
        {
            return;
        }

        var members = topology.Members.Values.Where(member => topology.CanonicalKey(member.Key) == member.Key).ToList();
        var reachable = members.Where(member => member.IsLastCheckValid).Select(member => member.Key);
        _last = (primary.Key, time.GetTimestamp());
        _running = slots.KeepAsync(
            primary.Key,
            members.ConvertAll(member => member.Key),
            [.. reachable],
            cancellationToken
        );
        background.Observe(_running);
    }

    private bool MayChange(ClusterTopology topology) =>
        options.PostgreSQLKeepSlots
        && cluster.State.ActiveRecovery is null
        && ObserveOnly.Explain(options, topology) is null;
}
