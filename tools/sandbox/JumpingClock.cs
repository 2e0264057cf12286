namespace Ham4Db.Topologies;

/// <summary>The machine's clock as somebody may set it at any time. What measures how long something takes is not moved by that, as on a real machine.</summary>
public sealed class JumpingClock : TimeProvider
{
    private long _ahead;

    /// <summary>Sets it forward, or back.</summary>
    public void Jump(TimeSpan by) => Interlocked.Add(ref _ahead, by.Ticks);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + TimeSpan.FromTicks(Interlocked.Read(ref _ahead));
}
