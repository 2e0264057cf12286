using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Managers;
using Ham4Db.Functions.Probing;
using Ham4Db.Functions.Recovery;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Reconciliation.Triggers;

/// <summary>
/// Notices that a switchover has lost its manager while the store is on the stopped primary, so that no heartbeat
/// arrives. That manager holds the <see cref="PrimaryLock"/> for as long as it works, and the servers take it from one
/// that dies or hangs.
/// </summary>
public sealed class AbandonedWriteStop(
    MonitoredCluster cluster,
    EngineRegistry engines,
    FleetStore store,
    ManagerHeartbeats managers,
    TimeProvider time
)
{
    // A working manager releases the lock for a moment between two steps.
    private static readonly TimeSpan LongestBreak = TimeSpan.FromSeconds(2);

    private long? _freeSince;

    /// <summary>Whether writes are stopped and the lock has stayed free. Runs after each round of probes.</summary>
    public async Task<bool> IsFoundAsync(ClusterTopology topology, CancellationToken cancellationToken)
    {
        var isFree = MayBeStopped(topology) && await IsFreeAsync(topology, cancellationToken);
        _freeSince = isFree ? _freeSince ?? time.GetTimestamp() : null;
        return _freeSince is { } since && time.GetElapsedTime(since) >= LongestBreak;
    }

    // The store cannot be on openGauss, whose agents do not name the holder of a lock either.
    private bool MayBeStopped(ClusterTopology topology) =>
        store.DetachedSince is not null
        && topology.Members.Keys.All(key => key.Engine != DatabaseEngine.OpenGauss)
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
            var holder = await session.DescribeLockHolderAsync(PrimaryLock.Name, limit.Token);
            return holder.Length == 0 && await session.ProbeAsync(limit.Token) is { IsReadOnly: true };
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
