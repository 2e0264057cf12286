using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Puts off the regular probes of a cluster by a tick while those of too many others run. Answers that wait for our processor would be taken for
/// time-outs, and new connections and second looks would take more of it still. Pings, and probes that confirm a failure, are never put off.
/// </summary>
public sealed class RoundLimit(OwnDelay delay, TimeProvider time)
{
    /// <summary>How many rounds may run at once.</summary>
    public static readonly int AtOnce = 16 * Environment.ProcessorCount;

    private const int AtOnceWhenBusy = 4;

    // Enough to give those that have waited longest the next turn, and too little to make the queue long.
    private const int MorePerTickWaited = 2;

    // Under an overload every cluster has waited long, and the limit would grow until it held nothing back.
    private const int MostTicksUnderOverload = 8;

    private static readonly TimeSpan FailoverTime = TimeSpan.FromSeconds(2);

    private int _running;
    private long _failedAt;

    /// <summary>Leaves the processor to a failover that may begin now.</summary>
    public void GiveWay() => Volatile.Write(ref _failedAt, time.GetTimestamp());

    /// <summary>Runs a round, unless it is to wait. The longer it has, the more may run beside it: servers that do not answer keep nobody out for good.</summary>
    /// <param name="ticksWaited">How often it was put off.</param>
    /// <param name="round">Probes, evaluates and stores.</param>
    /// <returns>Whether it ran.</returns>
    public async Task<bool> TryRunAsync(int ticksWaited, Func<Task> round)
    {
        var isFailingOver = Volatile.Read(ref _failedAt) is not 0 and var at && time.GetElapsedTime(at) < FailoverTime;
        var ticks = delay.IsHigh ? Math.Min(ticksWaited, MostTicksUnderOverload) : ticksWaited;
        var limit = (isFailingOver || delay.IsHigh ? AtOnceWhenBusy : AtOnce) + (ticks * MorePerTickWaited);
        try
        {
            if (Interlocked.Increment(ref _running) > limit)
            {
                return false;
            }
            await round();
            return true;
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }
}
