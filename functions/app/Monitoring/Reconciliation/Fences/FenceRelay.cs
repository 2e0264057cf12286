using System.Collections.Concurrent;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Queues a fence on a hung primary that was replaced. A hung server accepts no logins, so only the monitor's kept
/// connection can carry the request, whichever process runs the recovery. The engine sends no second request while one
/// is pending. If the monitor died too, the old primary is fenced only after it answers a ping.
/// </summary>
public sealed class FenceRelay(
    MonitoredCluster cluster,
    EngineRegistry engines,
    PingInterval interval,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private readonly ConcurrentDictionary<InstanceKey, string> _relayedFor = new();

    /// <summary>Follows the stored demotions until <paramref name="end"/>, as long as a writable server is silent.</summary>
    public async Task RunAsync(DateTimeOffset end, CancellationToken cancellationToken)
    {
        while (time.GetSteadyNow() < end && cluster.Instances.Any(pair => MayBeHung(pair.Value)))
        {
            var state = await cluster.ReadStateAsync(isToAct: false, cancellationToken);
            foreach (var demoted in state.Demoted.Where(IsDue))
            {
                await RelayAsync(demoted, cancellationToken);
            }

            // Only a failover that is under way, or about to begin, needs more than one check per tick.
            if (state is { ActiveRecovery: null, Demoted.Count: > 0 })
            {
                return;
            }

            await Task.Delay(interval.Configured, time, cancellationToken);
        }
    }

    // A monitor that never reached the server has no connection to it.
    private static bool MayBeHung(InstanceProbeState instance) =>
        instance is { Outage.IsProcessDown: false, AnsweredAt: not null, Member.Snapshot.IsReadOnly: false };

    private bool IsDue(DemotedInstance demoted) =>
        demoted is { IsUnfenced: true, Successor: not null }
        && _relayedFor.GetValueOrDefault(demoted.Key) != demoted.RecoveryUid
        && cluster.Instances.GetValueOrDefault(demoted.Key) is { } instance
        && MayBeHung(instance)
        && !engines.For(demoted.Key).FenceStops
        && !ObserveOnly.Applies(options, cluster.Topology);

    private async Task RelayAsync(DemotedInstance demoted, CancellationToken cancellationToken)
    {
        // Until the successor accepts writes, the recovery may be undone, and a fence would stop the only primary.
        var successor = demoted.Successor!.Value;
        var answer = await engines.For(successor).PingAsync(successor, FailoverTimeouts.Probe, cancellationToken);
        if (answer.IsWritable != true)
        {
            return;
        }

        var asked = time.GetTimestamp();
        var state = await cluster.ReadStateAsync(isToAct: true, cancellationToken);
        var stands =
            state.ActiveRecovery is not { IsBeingUndone: true }
            && state.Demoted.Any(d => d.Key == demoted.Key && d.RecoveryUid == demoted.RecoveryUid && IsDue(d));

        // A process that was suspended meanwhile must not act on what it read before.
        if (!stands || time.GetElapsedTime(asked) > FailoverTimeouts.Probe)
        {
            return;
        }

        _relayedFor[demoted.Key] = demoted.RecoveryUid;
        await engines.For(demoted.Key).TryFenceAsync(demoted.Key, FailoverTimeouts.DeadPrimary, cancellationToken);
    }
}
