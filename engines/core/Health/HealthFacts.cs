using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;

namespace Ham4Db.Core.Health;

/// <summary>Everything that the verdict on a cluster depends on.</summary>
/// <param name="Topology">The cluster.</param>
/// <param name="Findings">The analysis of that topology.</param>
public sealed record HealthFacts(ClusterTopology Topology, IReadOnlyList<Finding> Findings)
{
    /// <summary>No manager has probed the cluster recently.</summary>
    public bool IsStale { get; init; }

    /// <summary>The shared store is a database on this cluster.</summary>
    public bool HoldsStore { get; init; }

    /// <summary>This manager cannot reach the shared store, and does not know what the others have decided.</summary>
    public bool IsDetached { get; init; }

    /// <summary>The pause; null if the cluster is not paused.</summary>
    public PauseNotice? Pause { get; init; }

    /// <summary>A recovery is running.</summary>
    public bool IsRecovering { get; init; }

    /// <summary>The lag, beyond a configured delay, that is acceptable.</summary>
    public long ReasonableLagSeconds { get; init; } = 10;

    /// <summary>The replica that a failover would promote; null if there is none or no failover has been planned.</summary>
    public InstanceKey? Candidate { get; init; }

    /// <summary>What would forbid that failover.</summary>
    public IReadOnlyList<PlanBlocker> Blockers { get; init; } = [];

    /// <summary>What keeps it from starting automatically; null for nothing.</summary>
    public FailoverHold? Hold { get; init; }

    /// <summary>Why the failover of a failed primary was last refused; null if it was not.</summary>
    public string? Refusal { get; init; }

    /// <summary>What keeps the agents from electing or opening a primary; null for nothing.</summary>
    public string? ElectionWait { get; init; }

    /// <summary>The plan of a change of the primary that ended in doubt; null for none.</summary>
    public RecoveryPlan? InDoubt { get; init; }

    /// <summary>How long a silent primary keeps its role; null if that is unknown.</summary>
    public TimeSpan? Tolerance { get; init; }

    /// <summary>The periodic checks that failed.</summary>
    public IReadOnlyList<CheckLine> FailedChecks { get; init; } = [];

    /// <summary>After that failover, applications could not commit.</summary>
    public bool FailoverBlocksCommits { get; init; }

    /// <summary>Why the last rejoin failed, for each former primary that its agent has stopped.</summary>
    public IReadOnlyList<(InstanceKey Key, string Problem)> FailedRejoins { get; init; } = [];

    /// <summary>The former primaries whose rejoin is not retried, because an operator has to decide about their data.</summary>
    public IReadOnlyList<InstanceKey> HeldRejoins { get; init; } = [];

    /// <summary>The differences from the desired state.</summary>
    public IReadOnlyList<Difference> Differences { get; init; } = [];
}
