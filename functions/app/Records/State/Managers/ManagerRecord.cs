namespace Ham4Db.Functions.Records;

/// <summary>A manager that shares the store with others.</summary>
/// <param name="Name">Its name: no other one has it, and none had it before.</param>
/// <param name="Address">Where it serves.</param>
/// <param name="Beat">Increases with each heartbeat. Other managers watch whether it changes, so no clocks are compared.</param>
/// <param name="At">When it gave the last one (UTC, by its clock): compared only with times from the same address.</param>
public sealed record ManagerRecord(string Name, string Address, long Beat, DateTimeOffset At)
{
    /// <summary>When it started (UTC, by its clock).</summary>
    public DateTimeOffset StartedAt { get; init; }

    /// <summary>Its version.</summary>
    public string Version { get; init; } = "";

    /// <summary>How many managers were running at this sign of life, itself included; 0 from an earlier release.</summary>
    public int Running { get; init; }

    /// <summary>It reads the store's unlogged rows. An earlier release does not, and would miss the heartbeats there.</summary>
    public bool ReadsUnloggedRows { get; init; }

    /// <summary>It leaves the choice of a primary to the agents of a protected cluster. An earlier release does not.</summary>
    public bool HoldsElections { get; init; }

    /// <summary>Its certificates whose renewal is overdue.</summary>
    public IReadOnlyList<ExpiringCertificate> ExpiringCertificates { get; init; } = [];

    /// <summary>It cannot write to its data directory, and therefore starts no recovery.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>It has been short of processor time for a while.</summary>
    public bool IsOverloaded { get; init; }

    /// <summary>Digests of the settings on which managers must agree; null from an older version.</summary>
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    /// <summary>Shards of which it can reach nothing, and that others are to probe if they can.</summary>
    public IReadOnlyList<int> OutOfReach { get; init; } = [];

    /// <summary>The shard of the primary that runs on its own host, which another manager should monitor; null for none.</summary>
    public int? ShardOfLocalPrimary { get; init; }

    /// <summary>The primaries that are silent toward it. It asks the other managers to try them.</summary>
    public IReadOnlyList<SuspectedPrimary> Suspects { get; init; } = [];

    /// <summary>The suspects of other managers that answer this one.</summary>
    public IReadOnlyList<InstanceKey> Reaches { get; init; } = [];

    /// <summary>The suspects of other managers that do not answer this one either.</summary>
    public IReadOnlyList<InstanceKey> Misses { get; init; } = [];
}
