using Ham4Db.Core.Gtid;
using Ham4Db.Functions.Inventory;

namespace Ham4Db.Functions.Recovery.Failover;

/// <summary>
/// Notices an old primary that returns intact before its successor is promoted. It then keeps its role, because it can
/// accept writes immediately and has every transaction.
/// </summary>
public sealed class OldPrimaryReturn(EngineRegistry engines, TopologyReader reader, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Completes when the old primary is back intact, and is canceled otherwise.</summary>
    public async Task WaitAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var old = input.Plan!.OldPrimary;
        var started = time.GetTimestamp();
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            var answer = await engines.For(old).PingAsync(old, FailoverTimeouts.Probe, cancellationToken);
            if (answer.IsWritable is null)
            {
                continue;
            }

            var topology = await reader.ProbeAsync(
                input.Ticket.ClusterId,
                FailoverTimeouts.Probe,
                dead: null,
                cancellationToken
            );
            var away = time.GetElapsedTime(started) + input.Request.Outage?.Duration;
            if (IsIntact(topology, old, away))
            {
                return;
            }
        }
    }

    private static bool IsIntact(ClusterTopology topology, InstanceKey key, TimeSpan? away)
    {
        if (topology.Members.GetValueOrDefault(key) is not { IsLastCheckValid: true, LostAtRestart: "" } old)
        {
            return false;
        }

        var replicas = topology.DescendantsOf(key).Select(m => m.Snapshot).ToList();
        if (old.Snapshot.GtidKind == GtidKind.None)
        {
            // Without GTIDs, only a server that has not restarted is known to have lost nothing.
            return TimeSpan.FromSeconds(old.Snapshot.UptimeSeconds) > away;
        }

        var known = replicas.SelectMany(s => new[] { s.ExecutedGtidSet, s.Replication?.RetrievedGtidSet ?? "" });
        return OlderState.Lost(old.Snapshot, known).Length == 0
            && !replicas.Exists(replica => OlderState.LacksWhatHas(old.Snapshot, replica));
    }
}
