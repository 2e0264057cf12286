namespace Ham4Db.Functions.Records;

/// <summary>
/// A change of the primary that ended without being completed or undone, so that the cluster has no primary. It is
/// resumed when the servers that it has to ask respond.
/// </summary>
/// <param name="Recovery">The recovery with the plan that it was executing.</param>
/// <param name="Request">What it was asked for with.</param>
public sealed record UnsettledRecovery(RecoveryRecord Recovery, RecoveryRequest Request) : StoredRecord;
