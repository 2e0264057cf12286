namespace Ham4Db.Functions.Api;

/// <summary>A recovery that is asked for.</summary>
/// <param name="Instance">The instance that is in trouble, as <c>host:port</c>; the primary where none is named.</param>
/// <param name="Candidate">Its successor; null leaves the choice to the planner.</param>
/// <param name="AcceptLoss">Accepts a known loss under the policy require.</param>
internal sealed record RecoverBody(string? Instance, string? Candidate, bool AcceptLoss = false);

/// <summary>A planned takeover that is asked for.</summary>
/// <param name="To">The new primary, as <c>host:port</c>; null for the only replica, or for the best with <paramref name="Auto"/>.</param>
/// <param name="Auto">Choose among several replicas, and start replication on the old primary afterwards.</param>
/// <param name="BudgetMilliseconds">How long writes may stop; null for the cluster's budget.</param>
internal sealed record TakeoverBody(string? To, bool Auto, int? BudgetMilliseconds = null);

/// <summary>A failover that is asked for though the primary may live.</summary>
/// <param name="Candidate">The new primary, as <c>host:port</c>; null leaves the choice to the planner.</param>
/// <param name="AcceptLoss">Accepts a known loss under the policy require.</param>
internal sealed record ForceFailoverBody(string? Candidate, bool AcceptLoss = false);

/// <summary>A recovery and what was done in it.</summary>
/// <param name="Recovery">The recovery.</param>
/// <param name="DurationMilliseconds">From its opening to its end; null while it runs.</param>
/// <param name="Steps">Its timeline.</param>
internal sealed record RecoveryDetail(
    RecoveryRecordView Recovery,
    double? DurationMilliseconds,
    IReadOnlyList<StepView> Steps
)
{
    public static RecoveryDetail Of(RecoveryRecord recovery, IEnumerable<RecoveryStepRecord> steps) =>
        new(
            RecoveryRecordView.Of(recovery),
            (recovery.EndedAt - recovery.StartedAt)?.TotalMilliseconds,
            [.. steps.Select(step => StepView.Of(recovery.NoticedAt ?? recovery.StartedAt, step))]
        );
}

/// <summary>A former primary that is to be set back.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Source">Whom it would follow.</param>
/// <param name="Discarded">What it has and its successor lacks, which is discarded; null while unknown, empty for nothing.</param>
/// <param name="Problem">Why it has not rejoined by itself, in words; empty while nothing was tried.</param>
/// <param name="IsAccepted">It was asked for, and is done as soon as it can be.</param>
internal sealed record RejoinView(
    InstanceKey Instance,
    InstanceKey? Source,
    string? Discarded,
    string Problem,
    bool IsAccepted
);

/// <summary>A demoted server that is accepted as the primary.</summary>
/// <param name="Instance">The server.</param>
/// <param name="Demoted">The servers that are demoted in its place. They rejoin it unless they have diverged.</param>
/// <param name="IsReadOnly">The server is read-only; accepting it does not change that.</param>
/// <param name="IsAccepted">False after a dry run.</param>
internal sealed record AcceptedPrimaryView(
    InstanceKey Instance,
    IReadOnlyList<InstanceKey> Demoted,
    bool IsReadOnly,
    bool IsAccepted
);

/// <summary>What somebody says about recoveries that they have seen.</summary>
/// <param name="Comment">The words.</param>
internal sealed record CommentBody(string? Comment);

/// <summary>What came of an acknowledgement.</summary>
/// <param name="Acknowledged">How many recoveries were not acknowledged before.</param>
internal sealed record AcknowledgedView(int Acknowledged);
