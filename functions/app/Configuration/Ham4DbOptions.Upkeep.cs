namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Time after which maintenance expires.</summary>
    [OptionRule(Min = 1, Max = 525_600)]
    public int MaintenanceExpireMinutes { get; init; } = 10;

    /// <summary>Lifetime of a registered promotion rule.</summary>
    [OptionRule(Min = 1, Max = 5_256_000)]
    public int CandidateInstanceExpireMinutes { get; init; } = 60;

    /// <summary>Accepts unambiguous partial host names in pools.</summary>
    public bool SupportFuzzyPoolHostnames { get; init; } = true;

    /// <summary>Lifetime of a submitted pool.</summary>
    [OptionRule(Min = 1, Max = 5_256_000)]
    public int InstancePoolExpiryMinutes { get; init; } = 60;

    /// <summary>Instances never offered as control replicas for schema changes.</summary>
    [OptionRule(Pattern = true)]
    public IReadOnlyList<string> OSCIgnoreHostnameFilters { get; init; } = [];

    /// <summary>Instances omitted from the list of problems.</summary>
    [OptionRule(Pattern = true)]
    public IReadOnlyList<string> ProblemIgnoreHostnameFilters { get; init; } = [];

    /// <summary>Interval between additional topology snapshots; 0 disables them.</summary>
    [OptionRule(Min = 0, Max = 8760)]
    public int SnapshotTopologiesIntervalHours { get; init; }
}
