using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Records;

/// <summary>How far a recovery had come when its manager was lost. Its steps tell the rest.</summary>
/// <param name="Plan">The plan that was being executed.</param>
/// <param name="FailedCandidates">Instances whose promotion had failed.</param>
/// <param name="IsBeingUndone">It had been given up.</param>
public sealed record RecoverySoFar(RecoveryPlan Plan, IReadOnlyList<InstanceKey> FailedCandidates, bool IsBeingUndone);
