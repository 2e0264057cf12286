using System.Text.Json.Serialization;

namespace Ham4Db.Core.Protection;

/// <summary>Whether a cluster has the setup that the guarantees are made for. It is independent of the cluster's health.</summary>
/// <param name="IsProtected">It lacks nothing.</param>
/// <param name="Lacks">What it lacks, in the order of the conditions. What is unknown counts as lacking.</param>
public sealed record ClusterProtection(bool IsProtected, IReadOnlyList<ProtectionLack> Lacks)
{
    // A crash, a restart, a partition or the pause after a recovery causes these in a cluster that is set up correctly.
    private static readonly HashSet<string> Impairments =
    [
        LackCode.NotObserved,
        LackCode.NoPrimary,
        LackCode.ServerUnreachable,
        LackCode.NotReplicating,
        LackCode.NoAgent,
        LackCode.AgentUnanswered,
        LackCode.AgentUnproven,
        LackCode.CommitsDoNotWait,
        LackCode.TooFewAcknowledgers,
        LackCode.ForeignAcknowledger,
        LackCode.WaitTimesOut,
        LackCode.WeakWaitPoint,
        LackCode.StartUnknown,
        LackCode.AccountsUnknown,
        LackCode.FailoverNotAutomatic,
        LackCode.FailoverBlocked,
        LackCode.MissingWitnesses,
    ];

    /// <summary>It was protected when its primary failed just now, and lacks only what that failure explains.</summary>
    public bool IsFailingOver { get; init; }

    /// <summary>The latest term that its agents have elected; absent if its managers choose the primary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ElectionTerm { get; init; }

    /// <summary>Whether a failure can explain everything that the cluster lacks.</summary>
    public bool IsOnlyImpaired() => Lacks.All(lack => Impairments.Contains(lack.Code));
}
