namespace Ham4Db.Functions.Fleet;

/// <summary>Lets a new fleet be found a few clusters at a time. Thousands of logins at once would compete with each other and with the probes of known instances.</summary>
public sealed class DiscoveryLimit(TimeProvider time) : IDisposable
{
    /// <summary>How many searches have their turn at once.</summary>
    public static readonly int AtOnce = 8 * Environment.ProcessorCount;

    // Addresses that do not answer must not keep the others waiting.
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _free = new(AtOnce);

    /// <summary>Runs a search when it is its turn, and tells it whether it had to wait. One that takes long goes on beside the next.</summary>
    public async Task RunAsync(Func<bool, Task> search, CancellationToken cancellationToken)
    {
        var turn = _free.WaitAsync(cancellationToken);
        var hasWaited = !turn.IsCompleted;
        await turn;
        Task running;
        try
        {
            running = search(hasWaited);
            await running
                .WaitAsync(Turn, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _free.Release();
        }

        await running;
    }

    /// <inheritdoc/>
    public void Dispose() => _free.Dispose();
}
