namespace Ham4Db.Agent.Configuration;

/// <summary>The settings of self-fencing.</summary>
internal sealed record FencingOptions
{
    /// <summary>A primary needs a write lease if its managers offer one.</summary>
    public bool UsesLease { get; init; } = true;

    /// <summary>How long one renewal lasts.</summary>
    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time between renewals.</summary>
    public TimeSpan Renewal => Lease / 5;

    /// <summary>The watchdog device that resets the host if the agent hangs beside a primary; empty for none.</summary>
    public string WatchdogDevice { get; init; } = "";

    /// <summary>If its managers offer no lease, a primary stops after it has lost them and its synchronous standbys.</summary>
    public bool Enabled { get; init; }

    /// <summary>How long both must be lost.</summary>
    public TimeSpan After { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How often it is looked, and how long a look may take.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>An immediate stop is done within this time.</summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The manager's setting: how long it waits before it promotes without having reached the old primary.</summary>
    public TimeSpan ServerPromotesAfter { get; init; }

    /// <summary>The longest time from the loss until no write is accepted.</summary>
    public TimeSpan Longest => After + (Interval * 2) + StopTimeout;
}
