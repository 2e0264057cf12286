using System.Runtime.CompilerServices;

namespace Ham4Db.Functions;

/// <summary>A monotonic time for waits. With the wall clock, a step could turn a second into an hour.</summary>
internal static class SteadyTime
{
    // A process has one time provider. Marks of different providers cannot be compared.
    private static readonly ConditionalWeakTable<TimeProvider, string> Names = [];

    /// <summary>A time that goes on evenly whatever the clock is set to. It can be compared with others of its kind in the same process, and is neither written down nor shown.</summary>
    public static DateTimeOffset GetSteadyNow(this TimeProvider time) =>
        DateTimeOffset.UnixEpoch + time.GetElapsedTime(0);

    /// <summary>How the wall clock of this process is set now.</summary>
#pragma warning disable RS0030 // The name is only compared for equality, so its value decides nothing.
    public static ClockMark GetClockMark(this TimeProvider time) =>
        new(Names.GetValue(time, _ => Guid.NewGuid().ToString("N")[..12]), time.GetUtcNow() - time.GetSteadyNow())
        {
            Boot = HostBoot.Of(time),
        };
#pragma warning restore RS0030
}
