using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Lets the only manager continue in memory while its data directory takes no writes. If it dies in that time, its store
/// goes back as after a restore. Only a protected cluster survives that, because its agents keep the term.
/// </summary>
public sealed class MemoryFallback(
    FleetStore store,
    DataDiskCheck disk,
    IHostQueues host,
    BackgroundTasks background,
    ILogger<MemoryFallback> logger
)
{
    private Task _checking = Task.CompletedTask;

    /// <summary>Starts a check unless one is running. A monitor cannot do that, because its own write may have stalled.</summary>
    public void Begin(CancellationToken cancellationToken)
    {
        if (store.Local is { } local && _checking.IsCompleted)
        {
            _checking = local.IsBuffering ? TryEndAsync(local) : StartIfNeededAsync(local, cancellationToken);
            background.Observe(_checking);
        }
    }

    private async Task StartIfNeededAsync(BufferedTableStore local, CancellationToken cancellationToken)
    {
        if (!local.IsFailing && !disk.WasFull)
        {
            return;
        }
        // The self-test leaves a row that never has a term.
        var states = await store
            .States.ListAsync(cancellationToken)
            .Where(row => row.ClusterId != RecoveryRequest.SelfTestClusterId)
            .ToLookupAsync(row => row.State.HoldsElections(), row => row.State, cancellationToken: cancellationToken);

        // A new store has to take a term from the agents before it can know that a cluster is protected.
        var mayBeProtected = states[true].Any() || states[false].Any(state => state.Term is null);

        // The steps of an unprotected cluster's recovery are the only record of what it has changed.
        if (mayBeProtected && states[false].All(state => state.ActiveRecovery is null) && host.TryAllowMemory())
        {
            await local.BufferAsync();
            Log.WorkingInMemory(logger);
        }
    }

    private async Task TryEndAsync(BufferedTableStore local)
    {
        if (!disk.HasRoom())
        {
            return;
        }
        try
        {
            await local.FlushAsync(lastTable: FleetTables.Decisions);
            host.SaveMemory();
            Log.MemorySaved(logger);
        }
        catch (StoreUnavailableException)
        {
            // The next tick tries again.
        }
    }
}
