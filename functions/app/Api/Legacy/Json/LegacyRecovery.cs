namespace Ham4Db.Functions.Api;

/// <summary>TopologyRecovery, its properties in the order in which older clients get them.</summary>
internal sealed record LegacyRecovery
{
    public long Id { get; init; }

    public string UID { get; init; } = "";

    public required LegacyAnalysis AnalysisEntry { get; init; }

    public LegacyKey? SuccessorKey { get; init; }

    public string SuccessorAlias { get; init; } = "";

    public LegacyCoordinates? SuccessorBinlogCoordinates { get; init; }

    public bool IsActive { get; init; }

    public bool IsSuccessful { get; init; }

    public IReadOnlyList<LegacyKey> LostReplicas { get; init; } = [];

    public IReadOnlyList<LegacyKey> ParticipatingInstanceKeys { get; init; } = [];

    public IReadOnlyList<string> AllErrors { get; init; } = [];

    public string RecoveryStartTimestamp { get; init; } = "";

    public string RecoveryEndTimestamp { get; init; } = "";

    public string ProcessingNodeHostname { get; init; } = "";

    public string ProcessingNodeToken { get; init; } = "";

    public bool Acknowledged { get; init; }

    public string AcknowledgedAt { get; init; } = "";

    public string AcknowledgedBy { get; init; } = "";

    public string AcknowledgedComment { get; init; } = "";

    public long LastDetectionId { get; init; }

    public long RelatedRecoveryId { get; init; }

    public string Type { get; init; } = "";

    public string RecoveryType { get; init; } = "";
}

/// <summary>TopologyRecoveryStep.</summary>
internal sealed record LegacyRecoveryStep(long Id, string RecoveryUID, string AuditAt, string Message);

/// <summary>BlockedTopologyRecovery.</summary>
internal sealed record LegacyBlockedRecovery(
    LegacyKey FailedInstanceKey,
    string ClusterName,
    string Analysis,
    string LastBlockedTimestamp,
    long BlockingRecoveryId
);

/// <summary>Answer of <c>automated-recovery-filters</c>.</summary>
internal sealed record LegacyRecoveryFilters(
    IReadOnlyList<string> RecoverMasterClusterFilters,
    IReadOnlyList<string> RecoverIntermediateMasterClusterFilters,
    IReadOnlyList<string> RecoveryIgnoreHostnameFilters
);
