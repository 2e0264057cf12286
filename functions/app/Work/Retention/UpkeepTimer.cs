using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

/// <summary>Keeps the store in order, so that nothing in it grows for ever.</summary>
public sealed class UpkeepTimer(
    HousekeepingJob caretaker,
    Purge purge,
    Leadership lead,
    FleetStore store,
    IServiceProvider services
)
{
    private const int RowsPerRun = 20_000;

    /// <summary>Does what is due every minute.</summary>
    [Function("Upkeep")]
    public async Task UpkeepAsync(
        [TimerTrigger("20 * * * * *")] TimerInfo timer,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    )
    {
        try
        {
            await Task.WhenAll(
                lead.IsOurs ? caretaker.RunAsync(client, context.CancellationToken) : Task.CompletedTask,
                ResumeOrphansAsync(client, context.CancellationToken)
            );
        }
        catch (StoreUnavailableException) when (store.DetachedSince is not null)
        {
            // The manager has just left the store, and has logged why. The next minute does the work.
        }
    }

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

    // Every manager does this, because only it can see that one of its own orchestrations has ended early.
    // Without the shared store, a manager cannot tell whether another one drives the work.
    private async Task ResumeOrphansAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (store.DetachedSince is not null)
        {
            return;
        }

        // A setup needs the CA's secret, which not every manager has.
        var maySetUp = services.GetRequiredService<Enrollment>().IsEnabled;
        await Task.WhenAll(
            ResumeAsync<RollingRestart>(),
            ResumeAsync<Job>(),
            maySetUp ? ResumeAsync<ManagedCluster>() : Task.CompletedTask,
            maySetUp ? ResumeAsync<SettingsChange>() : Task.CompletedTask
        );

        Task ResumeAsync<T>()
            where T : class, ILongWork<T> =>
            services.GetRequiredService<WorkRunner<T>>().ResumeOrphansAsync(client, cancellationToken);
    }
}
