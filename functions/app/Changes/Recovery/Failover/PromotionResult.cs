using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>How a promotion went.</summary>
/// <param name="Error">Why the candidate was not promoted; empty when it was.</param>
/// <param name="MayTryAnother">The recovery is still in charge, so that another candidate may be tried.</param>
/// <param name="MayBeWritable">Though it failed, the candidate may accept writes.</param>
public sealed record PromotionResult(string Error, bool MayTryAnother, bool MayBeWritable = false) : IStepReport
{
    /// <summary>The candidate is the primary.</summary>
    public static PromotionResult Promoted { get; } = new("", MayTryAnother: false);

    /// <summary>How the replicas fared that moved meanwhile; null when they have not moved yet.</summary>
    public RepointResult? Repointed { get; init; }

    /// <summary>How the old primary fared if it rejoined meanwhile; otherwise null.</summary>
    public RejoinReport? Rejoined { get; init; }

    /// <summary>Why the recovery may have lost commits although its plan ruled that out; otherwise null.</summary>
    public string? PossibleLoss { get; init; }

    /// <summary>PostgreSQL: the successor had replayed the commit of no transaction from this ID on; null if unknown.</summary>
    public long? PromotedAtXid { get; init; }

    /// <summary>What the old primary of a switchover had executed when its writes had stopped; null if unknown.</summary>
    public string? FinalGtidSet { get; init; }

    /// <summary>The switchover was undone, and its candidate no longer has a source.</summary>
    public bool IsStranded { get; init; }

    /// <summary>The report of a promotion that is not known to be done. No other candidate may follow an unknown one.</summary>
    public static PromotionResult Of(StepResult result, bool mayTryAnother = false)
    {
        var isUnknown = result.Outcome == StepOutcome.Unknown;
        return new(result.Reason, mayTryAnother && !isUnknown, MayBeWritable: isUnknown);
    }

    /// <inheritdoc/>
    public StepResult ToResult()
    {
        if (Error.Length == 0)
        {
            return StepResult.Done;
        }

        return MayBeWritable ? StepResult.Unknown(Error) : StepResult.NotDone(Error);
    }
}
