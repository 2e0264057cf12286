using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>What the preflight of a switchover found on the old primary.</summary>
/// <param name="Unstoppable">The writers that no SQL statement stops.</param>
/// <param name="Work">What does not move to the new primary; null if unknown.</param>
/// <param name="Start">Whether it could start again after a shutdown; null if unknown.</param>
public sealed record OldPrimaryFindings(IReadOnlyList<string> Unstoppable, UnreplicatedWork? Work, StartCheck? Start);
