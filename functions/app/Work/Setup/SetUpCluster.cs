using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

/// <summary>Names a change of the setup.</summary>
/// <param name="Name">The cluster.</param>
/// <param name="Uid">The change.</param>
public sealed record SetupTicket(string Name, string Uid);

/// <summary>The orchestration of a change of the setup. Its progress is in the store, so its history holds no password.</summary>
public sealed class SetUpCluster(IServiceProvider services)
{
    /// <summary>Runs one step after the other.</summary>
    [Function(DurableNames.SetUpCluster)]
    public static async Task RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        // If the activity throws, SetupLauncher starts this orchestration again.
        var ticket = context.GetInput<SetupTicket>()!;
        var pause = await context.CallActivityAsync<int?>(DurableNames.RunSetupStep, ticket);
        if (pause is not { } seconds)
        {
            return;
        }

        if (seconds > 0)
        {
            await context.CreateTimer(TimeSpan.FromSeconds(seconds), CancellationToken.None);
        }

        context.ContinueAsNew(ticket);
    }

    /// <summary>Attempts the current step, and returns the seconds until the next attempt; null at the end.</summary>
    [Function(DurableNames.RunSetupStep)]
    public Task<int?> RunStepAsync(
        [ActivityTrigger] SetupTicket ticket,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) => services.GetRequiredService<SetupDriver>().AdvanceAsync(ticket, client, context.CancellationToken);
}
