using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

/// <summary>Keeps the store in order, so that nothing in it grows for ever.</summary>
public sealed class UpkeepTimer(
    HousekeepingJob caretaker,
    Purge purge,
    RestartLauncher restarts,
    Leadership lead,
    FleetStore store,
    IServiceProvider services
)
{
    private const int RowsPerRun = 20_000;

    /// <summary>Does what is due every minute.</summary>
    [Function("Upkeep")]
    public Task UpkeepAsync(
        [TimerTrigger("20 * * * * *")] TimerInfo timer,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) =>
        lead.IsOurs
            ? Task.WhenAll(
                caretaker.RunAsync(client, context.CancellationToken),
                ResumeOrphansAsync(client, context.CancellationToken)
            )
            : Task.CompletedTask;

    /// <summary>Removes old rows every hour, and old orchestrations that have ended.</summary>
    [Function("Purge")]
    public async Task PurgeAsync(
        [TimerTrigger("40 7 * * * *")] TimerInfo timer,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    )
    {
        if (lead.IsOurs && store.DetachedSince is null)
        {
            await purge.RunAsync(RowsPerRun, context.CancellationToken);
        }
        await purge.RunAsync(client, context.CancellationToken);
    }

    // Without the shared store, a manager cannot tell whether another one drives the work.
    private Task ResumeOrphansAsync(DurableTaskClient client, CancellationToken cancellationToken) =>
        store.DetachedSince is null
            ? Task.WhenAll(
                restarts.ResumeOrphansAsync(client, cancellationToken),
                services.GetRequiredService<JobLauncher>().ResumeOrphansAsync(client, cancellationToken),
                services.GetRequiredService<SetupLauncher>().ResumeOrphansAsync(client, cancellationToken)
            )
            : Task.CompletedTask;
}
