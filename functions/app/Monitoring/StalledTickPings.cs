using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Pings the primary while its monitor waits for a shared store. A store on that primary falls silent with it, and the
/// tolerance would otherwise begin only after the store's timeout.
/// </summary>
public sealed class StalledTickPings(
    MonitoredCluster cluster,
    EngineRegistry engines,
    ThisManager self,
    PingInterval interval,
    OwnDelay delay,
    TimeProvider time
)
{
    // A round of probes precedes the pings of a tick.
    private static readonly TimeSpan UsualDelay = TimeSpan.FromMilliseconds(500);

    // By then the manager uses its local copy of the store.
    private static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(10);

    private int _generation;

    /// <summary>Begins to ping unless <see cref="Stop"/> follows soon. It only times the outage, and decides nothing.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (
            !self.IsOneOfSeveral
            || cluster.Topology.Primary is not { } member
            || !cluster.Instances.TryGetValue(member.Key, out var primary)
        )
        {
            return;
        }

        var generation = Interlocked.Increment(ref _generation);
        var end = time.GetSteadyNow() + LongestStall;
        var engine = engines.For(primary.Key);
        var timeout = member.Allow(FailureConfirmation.PingTimeout);
        await Task.Delay(interval.Current + UsualDelay, time, cancellationToken);
        while (IsStalled() && time.GetSteadyNow() < end)
        {
            var pause = Task.Delay(timeout, time, cancellationToken);
            var asked = time.GetSteadyNow();
            var answer = await engine.PingAsync(primary.Key, timeout, cancellationToken);

            // A slow response to an overloaded manager is no outage.
            if (IsStalled() && !delay.IsHigh && time.GetSteadyNow() - asked < timeout * 2)
            {
                primary.NotePing(answer, asked);
            }

            await pause;
        }

        bool IsStalled() => Volatile.Read(ref _generation) == generation;
    }

    /// <summary>Leaves the pings to the monitor.</summary>
    public void Stop() => Interlocked.Increment(ref _generation);
}
