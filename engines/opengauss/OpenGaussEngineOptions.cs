namespace Ham4Db.Engines.OpenGauss;

/// <summary>Settings of the openGauss engine.</summary>
public sealed record OpenGaussEngineOptions
{
    /// <summary>How long an agent's answer is waited for at least, whatever bound a caller gives: an agent that may not connect to its database runs several programs for it, which take longer than a query.</summary>
    public TimeSpan AnswerTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long an agent's answer counts for liveness at most; one that was quick to get counts for less.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Bound for an action that starts, stops or promotes.</summary>
    public TimeSpan ActionTimeout { get; init; } = TimeSpan.FromSeconds(90);

    /// <summary>Bound for a build.</summary>
    public TimeSpan BuildTimeout { get; init; } = TimeSpan.FromHours(24);

    /// <summary>How long a standby has to find its new source.</summary>
    public TimeSpan FollowTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>How long a change of a standby's connection lock is retried. A standby refuses the lock for some seconds after it has lost its source.</summary>
    public TimeSpan ConnectionLockTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a former primary that was started as a standby is given to follow the new one before it counts as one that cannot.</summary>
    public TimeSpan RejoinTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether a former primary that cannot follow the new one is rebuilt, which discards its unreplicated transactions.</summary>
    public bool RebuildsOldPrimary { get; init; }

    /// <summary>The longest pause between polls while a server changes its state.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Regular expression whose first group on the host name is the data centre.</summary>
    public string DataCenterPattern { get; init; } = "";

    /// <summary>Regular expression whose first group on the host name is the region.</summary>
    public string RegionPattern { get; init; } = "";

    /// <summary>Regular expression whose first group on the host name is the physical environment.</summary>
    public string PhysicalEnvironmentPattern { get; init; } = "";
}
