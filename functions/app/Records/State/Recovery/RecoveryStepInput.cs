using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Records;

/// <summary>Input of the activities of a recovery.</summary>
/// <param name="Ticket">The right to change the cluster.</param>
/// <param name="Request">What was asked for.</param>
/// <param name="Plan">The plan to execute; null while there is none.</param>
public sealed record RecoveryStepInput(EpochTicket Ticket, RecoveryRequest Request, RecoveryPlan? Plan = null)
{
    /// <summary>An earlier run of the recovery made the plan, and may have executed a part of it.</summary>
    public bool HasInheritedPlan { get; init; }

    /// <summary>The process that prepared the plan.</summary>
    public string PreparedBy { get; init; } = "";

    /// <summary>Candidates whose promotion failed in this recovery; whether they became writable may be unknown.</summary>
    public IReadOnlyList<InstanceKey> FailedCandidates { get; init; } = [];
}
