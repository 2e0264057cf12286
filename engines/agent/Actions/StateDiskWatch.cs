namespace Ham4Db.Agent.Actions;

/// <summary>Finds out whether the agent can write its state. It has its own loop, so that a slow disk delays no heartbeat.</summary>
internal sealed class StateDiskWatch(StateStore store, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private volatile bool _isFull;

    /// <summary>The last test write failed.</summary>
    public bool IsFull => _isFull;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            _isFull = !store.TryWrite();
        } while (await timer.WaitForNextTickAsync(stoppingToken));
    }
}
