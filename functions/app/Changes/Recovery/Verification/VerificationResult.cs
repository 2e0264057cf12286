namespace Ham4Db.Functions.Changes;

/// <summary>What <see cref="VerifyCommit"/> found.</summary>
/// <param name="Missing">What keeps the recovery from being a full success, a sentence each.</param>
public sealed record VerificationResult(IReadOnlyList<string> Missing);
