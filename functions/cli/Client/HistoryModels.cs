namespace Ham4Db.Cli.Client;

/// <summary>Moments at which a cluster changed.</summary>
internal sealed record HistoryModel(
    string ClusterId,
    DateTimeOffset FirstAt,
    IReadOnlyList<HistoryChangeModel> Changes
);

/// <summary>A moment at which a cluster changed.</summary>
internal sealed record HistoryChangeModel(
    DateTimeOffset At,
    IReadOnlyList<HistoricInstanceModel> Instances,
    IReadOnlyList<InstanceAddress> Removed
);

/// <summary>An instance as it was.</summary>
internal sealed record HistoricInstanceModel(
    InstanceAddress Key,
    string Role,
    InstanceAddress? Source,
    bool IsAnswering,
    bool IsReplicating,
    bool IsReadOnly,
    bool IsDemoted,
    string Alias,
    string Version
);

/// <summary>What a cluster looked like.</summary>
internal sealed record PastTopologyModel(
    string ClusterId,
    DateTimeOffset At,
    DateTimeOffset ChangedAt,
    DateTimeOffset FirstAt,
    IReadOnlyList<PastInstanceModel> Instances
);

/// <summary>An instance as it was, and how deep it stood.</summary>
internal sealed record PastInstanceModel(int Depth, HistoricInstanceModel Instance);

/// <summary>An audit record, as the older interface tells it.</summary>
internal sealed record AuditModel(
    string AuditTimestamp,
    string AuditType,
    InstanceAddress AuditInstanceKey,
    string Message
);
