using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Changes;

/// <summary>Result of the preparation of a recovery.</summary>
/// <param name="Plan">The plan on the final positions, or the one that says why nothing is done.</param>
/// <param name="OldPrimaryServerId">Identity of the old primary; may be empty.</param>
/// <param name="Problem">Why the recovery must not go on; empty when it may.</param>
public sealed record PreparedRecovery(RecoveryPlan Plan, string OldPrimaryServerId, string Problem) : IStepReport
{
    /// <summary>The old primary passed on every transaction before it acknowledged it, and all to whom it did so were asked.</summary>
    public bool WasLossless { get; init; }

    /// <summary>Replicas that lost their source in a promotion that did not complete. They must follow the new primary.</summary>
    public IReadOnlyList<InstanceKey> Stranded { get; init; } = [];

    /// <summary>The server that another operator has already promoted; null for none.</summary>
    public InstanceKey? SucceededBy { get; init; }

    /// <summary>The process that prepared a failover, and has seen what it says.</summary>
    public string SeenBy { get; init; } = "";

    /// <summary>The old primary did not confirm its fence, and is not known to be down.</summary>
    public bool IsUnfenced { get; init; }

    /// <summary>Why the primary stays isolated until an operator decides; null if a replica may be promoted.</summary>
    public string? HoldReason { get; init; }

    /// <summary>The desired state that the plan was made for, where a live primary may have taught a newer one.</summary>
    public DesiredState? Desired { get; init; }

    /// <summary>The result for a plan and the probes on which it was made.</summary>
    public static PreparedRecovery Of(RecoveryPlan plan, ClusterTopology topology, string problem)
    {
        var old = topology.Members.GetValueOrDefault(plan.OldPrimary);
        return new(plan, old is null ? "" : DirectoryEntry.IdentityOf(old.Snapshot), problem);
    }

    /// <inheritdoc/>
    public StepResult ToResult() => Problem.Length == 0 ? StepResult.Done : StepResult.NotDone(Problem);
}
