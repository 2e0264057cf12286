using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Notices that a change of the primary has lost its manager while the store is down too, so that no heartbeat arrives.
/// That manager holds the <see cref="PrimaryLock"/> for as long as it works, and the servers take it from one that dies
/// or hangs.
/// </summary>
public sealed class AbandonedChange(
    MonitoredCluster cluster,
    EngineRegistry engines,
    FleetStore store,
    ManagerHeartbeats managers,
    TimeProvider time
)
{
    // The other managers test the lock too, each for a moment.
    private static readonly TimeSpan LockWait = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan UsualChange = TimeSpan.FromSeconds(2.5);

    // While the cluster commits, its recovery may be running hooks, which need no lock.
    private static readonly TimeSpan LongestHooks = TimeSpan.FromSeconds(30);

    private (string Uid, long Epoch) _watched;
    private long _watchedSince;
    private bool _wasFree;

    /// <summary>Whether another manager's switchover has stopped writes, and the lock is free. Runs at each tick.</summary>
    public async Task<bool> IsSwitchoverLeftAsync(ClusterTopology topology, CancellationToken cancellationToken) =>
        IsSwitchingOver() && await IsFreeAsync(topology, needsOutage: true, cancellationToken);

    /// <summary>Whether a change that only the agents know of has been left. Runs at each tick.</summary>
    public async Task<bool> IsLeftAsync(
        RecoveryRecord change,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        if (_watched != (change.Uid, change.Epoch))
        {
            (_watched, _watchedSince, _wasFree) = ((change.Uid, change.Epoch), time.GetTimestamp(), false);
        }
        var age = time.GetElapsedTime(_watchedSince);
        var wasFree = _wasFree;

        // Taking the lock early could make that manager wait for it.
        _wasFree =
            age >= UsualChange && await IsFreeAsync(topology, needsOutage: age < LongestHooks, cancellationToken);

        // A failover releases the lock for a moment between its steps.
        return wasFree && _wasFree;
    }

    private bool IsSwitchingOver() =>
        store.DetachedSince is not null
        && cluster.State is { ActiveRecovery.Kind: RecoveryKind.PlannedTakeover, Work: { } work }
        && work.Manager != managers.Name;

    private async Task<bool> IsFreeAsync(
        ClusterTopology topology,
        bool needsOutage,
        CancellationToken cancellationToken
    )
    {
        var responding = topology.Members.Values.Where(member => member.IsLastCheckValid);
        var answers = await Task.WhenAll(
            responding.Select(member => IsFreeOnAsync(member.Key, needsOutage, cancellationToken))
        );
        return answers.Length > 0 && !answers.Contains(false);
    }

    // The server's role is read afresh, because the monitor's last probe may predate the promotion.
    private async Task<bool> IsFreeOnAsync(InstanceKey key, bool needsOutage, CancellationToken cancellationToken)
    {
        using var limit = new Deadline(FailoverTimeouts.Probe, time, cancellationToken);
        try
        {
            await using var session = await engines
                .For(key)
                .OpenUncheckedAsync(key, FailoverTimeouts.Probe, limit.Token);
            var snapshot = await session.ProbeAsync(limit.Token);
            var isStopped = snapshot.IsReadOnly || CommitCheck.LacksAcknowledgers(snapshot);

            // The lock ends with this session. It cannot be described reliably, because that needs privileges.
            return (isStopped || !needsOutage) && await session.TryLockAsync(PrimaryLock.Name, LockWait, limit.Token);
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException
                || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            return false;
        }
    }
}
