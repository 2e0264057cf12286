using Ham4Db.Functions;

namespace Ham4Db.Simulator.Kernel;

/// <summary>A process's view of virtual time. The wall clock is its host's, and timers are up to 1 ms late.</summary>
internal sealed class SimClock(SimProcess owner) : TimeProvider, IBootClock
{
    // Durable Task compares some times with the real clock, so the simulated one must be ahead of it.
    public static readonly DateTimeOffset Origin = new(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly TimeSpan Uptime = TimeSpan.FromDays(1);

    public string Boot => $"{owner.Host.Name}:{owner.Host.Boots}";

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => Origin + owner.Scheduler.ReadClock() + owner.Host.ClockOffset;

    public override long GetTimestamp() => (owner.Scheduler.ReadClock() + Uptime).Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new SimTimer(owner, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class SimTimer(SimProcess owner, TimerCallback callback, object? state) : ITimer
    {
        private Alarm? _alarm;
        private TimeSpan _period;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Dispose();
            _period = period;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                _alarm = owner.SetAlarm(dueTime + owner.Scheduler.Between(0, 1), Fire);
            }

            return true;
        }

        public void Dispose() => _alarm?.IsCanceled = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }

        private void Fire()
        {
            if (_period > TimeSpan.Zero)
            {
                Change(_period, _period);
            }

            callback(state);
        }
    }
}
