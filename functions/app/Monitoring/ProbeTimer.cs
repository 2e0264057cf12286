using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>The heartbeat of everything: once a second, in one process. Where the fleet is split into shards it sees to it that somebody probes each.</summary>
public sealed class ProbeTimer(
    Prober prober,
    ShardLeaseMonitor shards,
    ShardCoordinator probing,
    ManagerHeartbeats managers,
    Leadership lead,
    OutboundDelivery side,
    MemoryFallback fallback
)
{
    /// <summary>Runs one tick.</summary>
    [Function("Probe")]
    public async Task RunAsync(
        [TimerTrigger("*/1 * * * * *")] TimerInfo timer,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    )
    {
        fallback.Begin(context.CancellationToken);
        managers.Beat(context.CancellationToken);
        if (lead.IsOurs)
        {
            side.Begin(context.CancellationToken);
        }
        if (shards.Count == 1)
        {
            await prober.TickAsync(client, context.CancellationToken);
            return;
        }

        shards.Look(context.CancellationToken);
        probing.GiveBack();
    }
}
