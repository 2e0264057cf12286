namespace Ham4Db.Topologies.PostgreSql;

/// <summary>What to start.</summary>
public sealed record PostgreSqlTopologyOptions
{
    /// <summary>Who streams from whom; node i is called n1, n2, ...</summary>
    public TopologyLayout Layout { get; init; } = new([-1, 0, 0, 1]);

    /// <summary>A major version, such as 17; null for the system's own.</summary>
    public int? Version { get; init; }

    /// <summary>What to install so that this version can be had here, for tests that are skipped without it; null where it can, or may.</summary>
    public string? WhyUnavailable =>
        Version is { } major ? CondaForge.WhyUnavailable(PostgreSqlInstallation.PackageOf(major)) : null;

    /// <summary>The first primary's synchronous_standby_names, such as <c>ANY 1 (n2, n3)</c>; empty: asynchronous. Any node that is promoted has none, unless it is set there.</summary>
    public string SynchronousStandbyNames { get; init; } = "";

    /// <summary>Every standby streams through a slot of its own name at the first primary or at its source.</summary>
    public bool UseSlots { get; init; }

    /// <summary>Each node listens on an address of its own, 127.0.0.11 and up; else all on 127.0.0.1.</summary>
    public bool SeparateAddresses { get; init; }

    /// <summary>One host per node, on a network of the caller's; null for loopback.</summary>
    public IReadOnlyList<NetworkHost>? Hosts { get; init; }

    /// <summary>Further lines of each node's postgresql.conf.</summary>
    public IReadOnlyList<string> ExtraSettings { get; init; } = [];

    /// <summary>An empty or missing folder for data and logs, removed on dispose; null chooses one in memory or temp.</summary>
    public string? Folder { get; init; }

    /// <summary>Told one sentence per step that takes noticeable time.</summary>
    public IProgress<string>? Progress { get; init; }
}
