using Ham4Db.Core.Analysis;

namespace Ham4Db.Functions.Records;

/// <summary>A recovery that was wanted and refused.</summary>
/// <param name="Instance">The instance that needs it.</param>
/// <param name="Code">Its finding.</param>
/// <param name="Reason">Why it was refused, and what would help.</param>
/// <param name="BlockingUid">The recovery that blocks it; empty when something else does.</param>
/// <param name="At">When it was last refused (UTC).</param>
/// <param name="Until">When the block expires (UTC); null if only an operator can end it.</param>
public sealed record BlockedRecovery(
    InstanceKey Instance,
    AnalysisCode Code,
    string Reason,
    string BlockingUid,
    DateTimeOffset At,
    DateTimeOffset? Until
) : StoredRecord
{
    /// <summary>The reason as one word; null where only the sentence tells.</summary>
    public HoldCause? Cause { get; init; }

    /// <summary>When the primary's tolerance ends (UTC), for display only; null if it was refused for another reason.</summary>
    public DateTimeOffset? ToleranceEndsAt { get; init; }
}
