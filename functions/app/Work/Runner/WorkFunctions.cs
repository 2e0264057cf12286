using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

/// <summary>The functions of long work. Each kind has its own, because their names are stored and shown.</summary>
public sealed class WorkFunctions(IServiceProvider services)
{
    /// <summary>Drives a job.</summary>
    [Function(DurableNames.RunJob)]
    public static Task RunJobAsync([OrchestrationTrigger] TaskOrchestrationContext context) =>
        DriveAsync(context, DurableNames.RunJobStep);

    /// <summary>Drives a rolling restart.</summary>
    [Function(DurableNames.RestartCluster)]
    public static Task RestartClusterAsync([OrchestrationTrigger] TaskOrchestrationContext context) =>
        DriveAsync(context, DurableNames.RunRestartStep);

    /// <summary>Drives a change of the setup.</summary>
    [Function(DurableNames.SetUpCluster)]
    public static Task SetUpClusterAsync([OrchestrationTrigger] TaskOrchestrationContext context) =>
        DriveAsync(context, DurableNames.RunSetupStep);

    /// <summary>Drives a change of the servers' settings.</summary>
    [Function(DurableNames.SetServers)]
    public static Task SetServersAsync([OrchestrationTrigger] TaskOrchestrationContext context) =>
        DriveAsync(context, DurableNames.RunSettingsStep);

    /// <summary>Takes a step of a job, and returns the milliseconds until the next; null after the last.</summary>
    [Function(DurableNames.RunJobStep)]
    public Task<long?> RunJobStepAsync(
        [ActivityTrigger] WorkTicket ticket,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) => StepAsync<Job>(ticket, client, context.CancellationToken);

    /// <summary>Takes a step of a rolling restart, and returns the milliseconds until the next; null after the last.</summary>
    [Function(DurableNames.RunRestartStep)]
    public Task<long?> RunRestartStepAsync(
        [ActivityTrigger] WorkTicket ticket,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) => StepAsync<RollingRestart>(ticket, client, context.CancellationToken);

    /// <summary>Takes a step of a change of the setup, and returns the milliseconds until the next; null after the last.</summary>
    [Function(DurableNames.RunSetupStep)]
    public Task<long?> RunSetupStepAsync(
        [ActivityTrigger] WorkTicket ticket,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) => StepAsync<ManagedCluster>(ticket, client, context.CancellationToken);

    /// <summary>Takes a step of a change of settings, and returns the milliseconds until the next; null after the last.</summary>
    [Function(DurableNames.RunSettingsStep)]
    public Task<long?> RunSettingsStepAsync(
        [ActivityTrigger] WorkTicket ticket,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) => StepAsync<SettingsChange>(ticket, client, context.CancellationToken);

    private static Task DriveAsync(TaskOrchestrationContext context, string activity)
    {
        var ticket = context.GetInput<WorkTicket>()!;
        return WorkLoop.RunAsync(context, ticket, CallAsync);

        async Task<TimeSpan?> CallAsync() =>
            await context.CallActivityAsync<long?>(activity, ticket) is { } pause
                ? TimeSpan.FromMilliseconds(pause)
                : null;
    }

    private async Task<long?> StepAsync<T>(
        WorkTicket ticket,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
        where T : class, ILongWork<T>
    {
        var runner = services.GetRequiredService<WorkRunner<T>>();
        var driver = services.GetRequiredService<IWorkDriver<T>>();
        var pause = await runner.StepAsync(ticket, driver, client, cancellationToken);

        // A wait of less than a millisecond must not become a loop without any.
        return pause is { } wait ? (long)Math.Ceiling(wait.TotalMilliseconds) : null;
    }
}
