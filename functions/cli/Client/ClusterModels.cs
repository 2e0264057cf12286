namespace Ham4Db.Cli.Client;

/// <summary>A cluster as a whole; only what is shown.</summary>
internal sealed record ClusterModel
{
    public required string ClusterId { get; init; }

    public string Name { get; init; } = "";

    public string Alias { get; init; } = "";

    public InstanceAddress? Primary { get; init; }

    public string Durability { get; init; } = "";

    public int Instances { get; init; }

    public bool IsStale { get; init; }

    public bool IsRecovering { get; init; }

    public HealthModel Health { get; init; } = HealthModel.Unknown;

    /// <summary>Null if the service is older than this verdict.</summary>
    public ProtectionModel? Protection { get; init; }

    /// <summary>What would happen if its primary died now; null while it has none that is well.</summary>
    public OutlookModel? Outlook { get; init; }

    public IReadOnlyList<FindingModel> Findings { get; init; } = [];
}

/// <summary>A cluster with its instances and the decisions about it.</summary>
internal sealed record ClusterDetailModel(
    ClusterModel Cluster,
    IReadOnlyList<InstanceModel> Members,
    ClusterStateModel State
);

/// <summary>The decisions about a cluster; only what is shown.</summary>
internal sealed record ClusterStateModel
{
    public BlockModel? Block { get; init; }

    public bool AreRecoveriesDisabled { get; init; }

    public bool AreRecoveriesDisabledGlobally { get; init; }

    public IReadOnlyList<DemotedModel> Demoted { get; init; } = [];
}

/// <summary>How old what is known of an instance is.</summary>
internal sealed record FreshnessModel(bool IsLastCheckValid, bool IsRecentlyChecked);

/// <summary>What would happen if a cluster's primary died now.</summary>
/// <param name="Candidate">The replica that would be promoted; null if none may be.</param>
/// <param name="Blockers">What would forbid it.</param>
internal sealed record OutlookModel(InstanceAddress? Candidate, IReadOnlyList<BlockerModel> Blockers);

/// <summary>A recovery that is wanted and refused.</summary>
internal sealed record BlockModel(InstanceAddress Instance, string Reason);

/// <summary>A primary that lost its role and has not rejoined.</summary>
/// <param name="Key">Its address.</param>
/// <param name="ErrantGtidSet">Transactions that only it has; null while unknown, empty for none.</param>
/// <param name="Problem">Why it has not rejoined; empty while nothing was tried.</param>
internal sealed record DemotedModel(InstanceAddress Key, string? ErrantGtidSet, string? Problem)
{
    /// <summary>Without GTIDs, in words what only it has; empty for nothing and while unknown.</summary>
    public string OwnLog { get; init; } = "";

    /// <summary>It is not set back before a person has said what is to become of what it alone has.</summary>
    public bool AwaitsDecision { get; init; }

    /// <summary>It has something of its own, and is kept apart for it.</summary>
    public bool IsKeptApart => AwaitsDecision || !string.IsNullOrEmpty(ErrantGtidSet);
}
