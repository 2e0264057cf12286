using Ham4Db.Core.Analysis;

namespace Ham4Db.Cli.Client;

/// <summary>A finding, as <c>/api/replication-analysis</c> tells it; only what is shown.</summary>
internal sealed record AnalysisModel
{
    public required InstanceAddress AnalyzedInstanceKey { get; init; }

    public string Analysis { get; init; } = "";

    public string Description { get; init; } = "";

    public IReadOnlyList<string>? StructureAnalysis { get; init; }

    public bool IsActionableRecovery { get; init; }

    public bool SkippableDueToDowntime { get; init; }
}

/// <summary>What the analysis says of an instance.</summary>
internal sealed record FindingModel(InstanceAddress Instance, string Code, string Description)
{
    /// <summary>The code of an instance that is well.</summary>
    public const string NoProblem = "noProblem";

    public IReadOnlyList<StructureWarning> Warnings { get; init; } = [];

    public bool IsSkippable { get; init; }

    public string Action { get; init; } = "";

    /// <summary>The same in the words of the older interface, in which findings are shown.</summary>
    public AnalysisModel ToAnalysis() =>
        new()
        {
            AnalyzedInstanceKey = Instance,
            Analysis = FailureAnalysis.LegacyName(Enum.Parse<AnalysisCode>(Code, ignoreCase: true)),
            Description = Description,
            StructureAnalysis = [.. Warnings.Select(FailureAnalysis.LegacyName)],
            IsActionableRecovery = Action is not ("none" or "detect"),
            SkippableDueToDowntime = IsSkippable,
        };
}

/// <summary>A finding in a list of <c>/api/v2/analysis</c>.</summary>
internal sealed record ListedFindingModel(FindingModel Finding);

/// <summary>What the analysis said of an instance and when, as the older interface tells it: time and code between semicolons.</summary>
internal sealed record ChangelogModel(InstanceAddress AnalyzedInstanceKey, IReadOnlyList<string> Changelog);

/// <summary>A finding that was registered, as the older interface tells it.</summary>
internal sealed record DetectionModel(
    long Id,
    string RecoveryStartTimestamp,
    bool IsActive,
    long RelatedRecoveryId,
    DetectedModel AnalysisEntry
);

/// <summary>What was found, and of which instance.</summary>
internal sealed record DetectedModel(
    InstanceAddress AnalyzedInstanceKey,
    string Analysis,
    string Description,
    int CountReplicas,
    DetectedClusterModel ClusterDetails
);

/// <summary>Names of the cluster in which something was found.</summary>
internal sealed record DetectedClusterModel(string ClusterName, string ClusterAlias);
