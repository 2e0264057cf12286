using System.Text.Json.Serialization;

namespace Ham4Db.Cli.Client;

/// <summary>An instance as <c>/api/v2</c> tells it; only what is shown.</summary>
internal sealed record InstanceModel
{
    public required InstanceAddress Key { get; init; }

    public required string ClusterId { get; init; }

    public string Role { get; init; } = "";

    /// <summary>The known instance that it replicates from.</summary>
    public InstanceAddress? Source { get; init; }

    public required FreshnessModel Freshness { get; init; }

    public string LastCheckError { get; init; } = "";

    public IReadOnlyList<string> Problems { get; init; } = [];

    public string PromotionRule { get; init; } = "";

    public DowntimeModel? Downtime { get; init; }

    /// <summary>Its maintenance, during which a failure is not detected.</summary>
    public DowntimeModel? Maintenance { get; init; }

    public bool IsDemoted { get; init; }

    public string Zone { get; init; } = "";

    public string Site { get; init; } = "";

    public bool IsAtStandbySite { get; init; }

    public string? ErrantGtidSet { get; init; }

    public required SnapshotModel Snapshot { get; init; }

    /// <summary>It answers, and both of its replication threads run.</summary>
    [JsonIgnore]
    public bool IsReplicating =>
        Freshness.IsLastCheckValid
        && Snapshot.Replication is { Receiver: ReplicationModel.Running, Applier: ReplicationModel.Running };
}

/// <summary>An instance of a list, as the older interface tells it; only what is shown.</summary>
internal sealed record ListedInstanceModel(
    InstanceAddress Key,
    string ClusterName,
    bool IsDowntimed,
    string DowntimeOwner,
    string DowntimeReason,
    string DowntimeEndTimestamp,
    IReadOnlyList<string> Problems
);

/// <summary>The instance that <c>/api/discover</c> found; only what is shown.</summary>
internal sealed record DiscoveredModel(
    InstanceAddress Key,
    InstanceAddress? MasterKey,
    string FlavorName,
    string Version
);

/// <summary>What an instance's last good probe saw; only what is shown.</summary>
internal sealed record SnapshotModel
{
    public string Flavor { get; init; } = "";

    /// <summary>Its users know neither MySQL's port nor MySQL's terms.</summary>
    [JsonIgnore]
    public bool IsPostgreSqlFamily => Flavor is "postgreSql" or "openGauss";

    public string Version { get; init; } = "";

    public bool IsReadOnly { get; init; }

    public string ExecutedGtidSet { get; init; } = "";

    public string InstanceAlias { get; init; } = "";

    public string ClusterAlias { get; init; } = "";

    public long? LagSeconds { get; init; }

    public ReplicationModel? Replication { get; init; }

    public SemiSyncModel SemiSync { get; init; } = new(SourceEnabled: false, SourceActive: false);
}

/// <summary>What an instance says of the channel that it replicates by.</summary>
internal sealed record ReplicationModel
{
    /// <summary>State of a thread that does its work.</summary>
    public const string Running = "running";

    public InstanceAddress? Source { get; init; }

    public string Receiver { get; init; } = "";

    public string Applier { get; init; } = "";

    public string ReceiverError { get; init; } = "";

    public string ApplierError { get; init; } = "";
}

/// <summary>Semi-synchronous replication of an instance.</summary>
internal sealed record SemiSyncModel(bool SourceEnabled, bool SourceActive);

/// <summary>A setting that can lose rows, or keep a failover from happening.</summary>
internal sealed record RiskModel(string Setting, string Value, string Risk, string Advice);

/// <summary>An instance, as far as its settings are looked at.</summary>
internal sealed record RiskyInstanceModel(InstanceAddress Key, RiskyInstanceModel.SettingsModel Snapshot)
{
    /// <summary>What stands against its settings.</summary>
    internal sealed record SettingsModel(IReadOnlyList<RiskModel>? Risks);
}
