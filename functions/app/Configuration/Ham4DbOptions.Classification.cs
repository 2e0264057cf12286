namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Maximum lag of a healthy replica.</summary>
    [OptionRule(Min = 1)]
    public int ReasonableReplicationLagSeconds { get; init; } = 10;

    /// <summary>Maximum lag for moves and switchovers.</summary>
    [OptionRule(Min = 1)]
    public int ReasonableMaintenanceReplicationLagSeconds { get; init; } = 20;

    /// <summary>Returns a replica's lag in seconds, replacing the server's figure.</summary>
    [OptionRule(Alias = "SlaveLagQuery")]
    public string ReplicationLagQuery { get; init; } = "";

    /// <summary>Returns the cluster's alias.</summary>
    public string DetectClusterAliasQuery { get; init; } = "";

    /// <summary>Returns the name by which clients find the primary.</summary>
    public string DetectClusterDomainQuery { get; init; } = "";

    /// <summary>Returns an instance's alias.</summary>
    public string DetectInstanceAliasQuery { get; init; } = "";

    /// <summary>Returns <c>prefer</c>, <c>neutral</c>, <c>prefer_not</c> or <c>must_not</c>.</summary>
    public string DetectPromotionRuleQuery { get; init; } = "";

    /// <summary>Returns an instance's data center.</summary>
    public string DetectDataCenterQuery { get; init; } = "";

    /// <summary>Returns an instance's region.</summary>
    public string DetectRegionQuery { get; init; } = "";

    /// <summary>Returns an instance's environment.</summary>
    [OptionRule(Alias = "DetectEnvironmentQuery")]
    public string DetectPhysicalEnvironmentQuery { get; init; } = "";

    /// <summary>Returns a replica's semi-synchronous priority; 0 means asynchronous.</summary>
    public string DetectSemiSyncEnforcedQuery { get; init; } = "";

    /// <summary>
    /// Host name pattern whose first group is the data center. <see cref="DetectDataCenterQuery"/> overrides it.
    /// </summary>
    [OptionRule(Pattern = true)]
    public string DataCenterPattern { get; init; } = "";

    /// <summary>Host name pattern whose first group is the region.</summary>
    [OptionRule(Pattern = true)]
    public string RegionPattern { get; init; } = "";

    /// <summary>Host name pattern whose first group is the environment.</summary>
    [OptionRule(Pattern = true, Alias = "EnvironmentPattern")]
    public string PhysicalEnvironmentPattern { get; init; } = "";

    /// <summary>Maps cluster name patterns to aliases, unless an instance reports one.</summary>
    [OptionRule(Pattern = true)]
    public IReadOnlyDictionary<string, string> ClusterNameToAlias { get; init; } =
        new Dictionary<string, string>(StringComparer.Ordinal);
}
