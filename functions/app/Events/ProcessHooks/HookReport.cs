namespace Ham4Db.Functions.Events;

/// <summary>The result of an activity that runs hooks.</summary>
/// <param name="Failures">A sentence for each command that failed or could not run.</param>
public sealed record HookReport(IReadOnlyList<string> Failures) : IStepReport
{
    /// <inheritdoc/>
    public StepResult ToResult() =>
        Failures.Count == 0 ? StepResult.Done : StepResult.NotDone(string.Join(' ', Failures));
}
