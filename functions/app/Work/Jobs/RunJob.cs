using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

/// <summary>The orchestration of a job. It waits on durable timers, and its progress is in the store.</summary>
public sealed class RunJob(IServiceProvider services)
{
    private const long RetryMilliseconds = 2000;

    /// <summary>Runs one step, and waits for the next.</summary>
    [Function(DurableNames.RunJob)]
    public static async Task RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var ticket = context.GetInput<JobTicket>()!;
        long? pause;
        try
        {
            pause = await context.CallActivityAsync<long?>(DurableNames.RunJobStep, ticket);
        }
        catch (TaskFailedException)
        {
            // The step could not record its outcome, as when the store is unavailable.
            pause = RetryMilliseconds;
        }

        if (pause is { } milliseconds)
        {
            await context.CreateTimer(TimeSpan.FromMilliseconds(milliseconds), CancellationToken.None);
            context.ContinueAsNew(ticket);
        }
    }

    /// <summary>Runs the current step, and returns the milliseconds until the next; null after the last.</summary>
    [Function(DurableNames.RunJobStep)]
    public async Task<long?> RunStepAsync(
        [ActivityTrigger] JobTicket ticket,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) =>
        (long?)
            (
                await services.GetRequiredService<JobDriver>().AdvanceAsync(ticket, client, context.CancellationToken)
            )?.TotalMilliseconds;
}
