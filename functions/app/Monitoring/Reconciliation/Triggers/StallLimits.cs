namespace Ham4Db.Functions.Monitoring;

/// <summary>How long durable work may show no progress before <see cref="StalledWork"/> replaces it.</summary>
public sealed record StallLimits
{
    /// <summary>For an orchestration that has opened nothing. Azure Storage delivers a lost message again after 60 s.</summary>
    public TimeSpan Unopened { get; init; } = TimeSpan.FromSeconds(90);

    /// <summary>For a recovery or operation none of whose steps is running.</summary>
    public TimeSpan BetweenSteps { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>For a running step of a failover, which may wait for a lagging candidate.</summary>
    public TimeSpan FailoverStep { get; init; } = TimeSpan.FromHours(1);

    /// <summary>For any other running step, which may copy a whole server.</summary>
    public TimeSpan OtherStep { get; init; } = TimeSpan.FromHours(24);

    /// <summary>How often a cluster with pending work is checked.</summary>
    public TimeSpan BusyCheck { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often any other cluster is checked.</summary>
    public TimeSpan IdleCheck { get; init; } = TimeSpan.FromMinutes(10);
}
