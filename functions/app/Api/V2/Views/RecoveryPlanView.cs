using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Api;

/// <summary>What a recovery would do: shown as a what-if and executed as it is.</summary>
[SchemaName("RecoveryPlan")]
internal sealed record RecoveryPlanView
{
    /// <summary>Why.</summary>
    public required RecoveryKind Kind { get; init; }

    /// <summary>The cluster.</summary>
    public required string ClusterId { get; init; }

    /// <summary>Settings of the old and the new primary that can lose rows, or keep a failover from happening.</summary>
    public IReadOnlyList<InstanceRisk> Risks { get; init; } = [];

    /// <summary>The replica to promote instead if the candidate takes too long; null for none.</summary>
    public InstanceKey? Alternative { get; init; }

    /// <summary>The replica whose filters omitted rows that the new primary therefore lacks, although it has their GTIDs; null for none.</summary>
    public InstanceKey? FilteredBy { get; init; }

    /// <summary>The instance that it is about: the primary that loses its role, the source that is lost, or the primary whose settings change.</summary>
    public required InstanceKey OldPrimary { get; init; }

    /// <summary>The instance that takes over: the new primary, the source that most of the replicas get, or the primary itself where it stays; null when none may.</summary>
    public InstanceKey? Candidate { get; init; }

    /// <summary>When the candidate's server process started, by its own clock; null if unknown.</summary>
    public DateTimeOffset? CandidateStartedAt { get; init; }

    /// <summary>For every other instance of the cluster, whether it was chosen and why not.</summary>
    public IReadOnlyList<CandidateVerdict> Verdicts { get; init; } = [];

    /// <summary>What would be lost.</summary>
    public DataLoss Loss { get; init; } = DataLoss.Nothing;

    /// <summary>What forbids the recovery; it may run only when there is none.</summary>
    public IReadOnlyList<PlanBlocker> Blockers { get; init; } = [];

    /// <summary>The steps, in order. Steps with the same <see cref="PlanStep.Stage"/> run in parallel.</summary>
    public IReadOnlyList<PlanStep> Steps { get; init; } = [];

    /// <summary>Replicas that cannot follow the candidate and stay behind, with the reason.</summary>
    public IReadOnlyList<CandidateVerdict> LostReplicas { get; init; } = [];

    /// <summary>The old primary was the source of semi-synchronous replication, so the new one is to be.</summary>
    public bool UsesSemiSync { get; init; }

    /// <summary>How many acknowledgements commits of the new primary wait for, where nothing may be lost and it would wait for fewer than the old one; null leaves it as it is.</summary>
    public int? SemiSyncWaitCount { get; init; }

    /// <summary>The timeout and wait point that the primary gets before it accepts writes; null leaves its own.</summary>
    public SemiSyncSafety? SemiSyncSafety { get; init; }

    /// <summary>The synchronous_standby_names that the placement requires on the new primary; null if it has no say.</summary>
    public string? StandbyNames { get; init; }

    /// <summary>Only earlier releases set this, to the standbys that they added to the new primary's synchronous_standby_names.</summary>
    public IReadOnlyList<string> ListedStandbys { get; init; } = [];

    /// <summary>The site to which the primary moves; null if it stays at its own.</summary>
    public string? Site { get; init; }

    /// <summary>Whether the new primary's commits would be acknowledged; null if they would not wait for replicas.</summary>
    public CommitForecast? Commits { get; init; }

    /// <summary>What an operator must do afterwards, because the recovery cannot; a sentence each.</summary>
    public IReadOnlyList<string> Omissions { get; init; } = [];

    /// <summary>The candidate replicates by file and position, so that the others find their places by positions too.</summary>
    public bool UsesPositions { get; init; }

    /// <summary>The budget and preflight of a switchover; null for other plans, and if the servers were not checked.</summary>
    public SwitchoverTerms? Switchover { get; init; }

    /// <summary>Whether it may run.</summary>
    public bool IsExecutable { get; private init; }

    public static RecoveryPlanView Of(RecoveryPlan plan) =>
        new()
        {
            Kind = plan.Kind,
            ClusterId = plan.ClusterId,
            Risks = plan.Risks,
            Alternative = plan.Alternative,
            FilteredBy = plan.FilteredBy,
            OldPrimary = plan.OldPrimary,
            Candidate = plan.Candidate,
            CandidateStartedAt = plan.CandidateStartedAt,
            Verdicts = plan.Verdicts,
            Loss = plan.Loss,
            Blockers = plan.Blockers,
            Steps = plan.Steps,
            LostReplicas = plan.LostReplicas,
            UsesSemiSync = plan.UsesSemiSync,
            SemiSyncWaitCount = plan.SemiSyncWaitCount,
            SemiSyncSafety = plan.SemiSyncSafety,
            StandbyNames = plan.StandbyNames,
            ListedStandbys = plan.ListedStandbys,
            Site = plan.Site,
            Commits = plan.Commits,
            Omissions = plan.Omissions,
            UsesPositions = plan.UsesPositions,
            Switchover = plan.Switchover,
            IsExecutable = plan.IsExecutable,
        };
}
