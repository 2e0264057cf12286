namespace Ham4Db.Functions.Records;

/// <summary>The orchestration of all long work. Progress is in the store, so a history holds only one step.</summary>
internal static class WorkLoop
{
    /// <summary>The wait after a step that could not record its outcome.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    /// <summary>Takes one step, waits, and continues with an empty history.</summary>
    /// <param name="context">The orchestration.</param>
    /// <param name="input">The input of the orchestration.</param>
    /// <param name="step">Returns the time until the next step; null after the last.</param>
    public static async Task RunAsync(TaskOrchestrationContext context, object input, Func<Task<TimeSpan?>> step)
    {
        TimeSpan? pause;
        try
        {
            pause = await step();
        }
        catch (TaskFailedException)
        {
            pause = RetryPause;
        }

        if (pause is not { } wait)
        {
            return;
        }

        if (wait > TimeSpan.Zero)
        {
            await context.CreateTimer(wait, CancellationToken.None);
        }

        context.ContinueAsNew(input);
    }
}
