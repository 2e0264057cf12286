namespace Ham4Db.Functions.Records;

/// <summary>The result of a step of a recovery.</summary>
/// <param name="Outcome">Whether the step took effect.</param>
/// <param name="Reason">Why it is not known to be done, as a sentence.</param>
public sealed record StepResult(StepOutcome Outcome, string Reason)
{
    /// <summary>The step took effect.</summary>
    public static StepResult Done { get; } = new(StepOutcome.Done, "");

    /// <summary>Whether the step is known to have taken effect.</summary>
    public bool IsDone => Outcome == StepOutcome.Done;

    /// <summary>The step did not take effect.</summary>
    public static StepResult NotDone(string reason) => new(StepOutcome.NotDone, reason);

    /// <summary>The step may have taken effect.</summary>
    public static StepResult Unknown(string reason) => new(StepOutcome.Unknown, reason);
}
