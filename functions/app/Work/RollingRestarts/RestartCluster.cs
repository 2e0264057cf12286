using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

/// <summary>The orchestration of a rolling restart. Its progress is in the store, so its history holds nothing.</summary>
public sealed class RestartCluster(IServiceProvider services)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>Runs one step after the other.</summary>
    [Function(DurableNames.RestartCluster)]
    public static async Task RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var ticket = context.GetInput<RestartTicket>()!;
        var hasMore = true;
        try
        {
            hasMore = await context.CallActivityAsync<bool>(DurableNames.RunRestartStep, ticket);
        }
        catch (TaskFailedException)
        {
            // The step could not record its outcome, as when the store is unavailable.
            await context.CreateTimer(RetryPause, CancellationToken.None);
        }

        if (hasMore)
        {
            context.ContinueAsNew(ticket);
        }
    }

    /// <summary>Runs the current step, and returns whether another follows.</summary>
    [Function(DurableNames.RunRestartStep)]
    public Task<bool> RunStepAsync(
        [ActivityTrigger] RestartTicket ticket,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) => services.GetRequiredService<RestartDriver>().AdvanceAsync(ticket, client, context.CancellationToken);
}
