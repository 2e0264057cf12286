namespace Ham4Db.Agent.Configuration;

/// <summary>The settings for restarting a server that has crashed.</summary>
internal sealed record RestartOptions
{
    public bool Enabled { get; init; }

    /// <summary>How long a server stays down first. The default lets systemd and a failover go ahead.</summary>
    public TimeSpan After { get; init; } = TimeSpan.FromSeconds(10);
}
