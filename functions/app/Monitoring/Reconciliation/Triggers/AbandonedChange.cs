using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Notices that a switchover has lost its manager while the store is down too, so that no heartbeat arrives.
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

    /// <summary>Whether another manager's switchover has stopped writes, and the lock is free. Runs at each tick.</summary>
    public async Task<bool> IsSwitchoverLeftAsync(ClusterTopology topology, CancellationToken cancellationToken) =>
        IsSwitchingOver() && await IsFreeAsync(topology, cancellationToken);

    private bool IsSwitchingOver() =>
        store.DetachedSince is not null
        && cluster.State is { ActiveRecovery.Kind: RecoveryKind.PlannedTakeover, Work: { } work }
        && work.Manager != managers.Name;

    private async Task<bool> IsFreeAsync(ClusterTopology topology, CancellationToken cancellationToken)
    {
        var responding = topology.Members.Values.Where(member => member.IsLastCheckValid);
        var answers = await Task.WhenAll(responding.Select(member => IsFreeOnAsync(member.Key, cancellationToken)));
        return answers.Length > 0 && !answers.Contains(false);
    }

    // The server's role is read afresh, because the monitor's last probe may predate the promotion.
    private async Task<bool> IsFreeOnAsync(InstanceKey key, CancellationToken cancellationToken)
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
            return isStopped && await session.TryLockAsync(PrimaryLock.Name, LockWait, limit.Token);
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
