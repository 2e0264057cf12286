namespace Ham4Db.Agent.Fencing;

/// <summary>Feeds the watchdogs so that they fire when the write lease has expired, and no earlier.</summary>
/// <remarks>A fixed timeout would either disturb a busy host, or add to the time for which a failover waits.</remarks>
internal sealed class Watchdogs(IEnumerable<IWatchdog> all, WriteLease lease, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);

    private readonly IWatchdog[] _all = [.. all];
    private (TimeSpan? Deadline, long At)? _last;

    public bool IsAnyBroken => _all.Any(watchdog => watchdog.IsBroken);

    /// <summary>Only the loop that enforces the lease may call this, after it has done so.</summary>
    /// <param name="isEnforced">The loop has found the lease expired, and has seen to it that the server accepts no writes.</param>
    public void Feed(bool isEnforced)
    {
        if (_all.Length > 0)
        {
            Send(lease is { IsRequired: true, State.IsSuspended: false } && !isEnforced ? lease.Remaining : null);
        }
    }

    /// <summary>Covers a time in which that loop does not run yet.</summary>
    public void FeedFor(TimeSpan wait) => Send(lease is { IsRequired: true, State.IsSuspended: false } ? wait : null);

    /// <summary>An orderly stop of the agent must cost the server nothing.</summary>
    public void Release() => Send(deadline: null);

    private void Send(TimeSpan? deadline)
    {
        if (_last is var (before, at) && before == deadline && time.GetElapsedTime(at) < Interval)
        {
            return;
        }
        _last = (deadline, time.GetTimestamp());
        foreach (var watchdog in _all)
        {
            watchdog.Feed(deadline);
        }
    }
}
