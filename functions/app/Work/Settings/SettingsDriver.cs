namespace Ham4Db.Functions.Work;

/// <summary>Attempts the current step of a change of settings, and rolls the change back if one fails.</summary>
internal sealed class SettingsDriver(SettingsSteps steps, Audit audit, TimeProvider time) : IWorkDriver<SettingsChange>
{
    public const string AuditKind = "set";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public async Task<TimeSpan> AdvanceAsync(WorkStep<SettingsChange> step)
    {
        var description = step.Work.Steps[step.Work.Completed].Description;
        var outcome = "Done.";
        try
        {
            if (await steps.RunAsync(step) is { } progress)
            {
                // A rolling restart has its own limits.
                await step.SaveAsync(now => now with { Message = progress, StepStartedAt = time.GetUtcNow() });
                return Pause;
            }

            await step.SaveAsync(Complete);
        }
        catch (Exception exception)
            when (SetupAttempt.MayPass(exception) && time.GetUtcNow() - step.Work.StepStartedAt < Patience)
        {
            await step.SaveAsync(now => now with { Message = exception.Message });
            return Pause;
        }
        catch (Exception exception) when (step.IsFailedBy(exception))
        {
            outcome = "Failed.";
            await step.SaveAsync(now => Fail(now, exception.Message));
        }

        await audit.WriteAsync(AuditKind, step.Work.ClusterId, instance: null, step.Caller, $"{description} {outcome}");
        return TimeSpan.Zero;
    }

    private static string DescribeRollback(SettingsChange change)
    {
        var succeeded = change.Steps.TakeWhile(step => step.Kind != SettingsStepKind.RollBack).SkipLast(1);
        var advice = succeeded.Any(step => step.Kind != SettingsStepKind.Apply)
            ? $" Servers that have restarted with the new ones keep them until 'ham4db rolling-restart {change.Name}'."
            : "";
        return $"{change.Failure} The former settings are back.{advice}";
    }

    private SettingsChange Complete(SettingsChange change)
    {
        var next = change with { Completed = change.Completed + 1, Message = "", StepStartedAt = time.GetUtcNow() };
        return next.Completed < change.Steps.Count ? next
            : change.Failure.Length == 0 ? next with { State = SetupState.Succeeded }
            : next with { State = SetupState.Failed, Message = DescribeRollback(change) };
    }

    private SettingsChange Fail(SettingsChange change, string reason)
    {
        if (change.Failure.Length > 0)
        {
            return change with
            {
                State = SetupState.Failed,
                Message = $"{change.Failure} The rollback has failed too. {reason} See 'ham4db set {change.Name}'.",
            };
        }

        List<SettingsStep> begun = [.. change.Steps.Take(change.Completed + 1)];
        return Complete(change with { Steps = [.. begun, .. SettingsOrder.RollBack(begun)], Failure = reason });
    }
}
