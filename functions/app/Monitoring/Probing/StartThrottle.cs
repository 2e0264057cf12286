using System.Collections.Concurrent;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Starts what a round finds to be done, and not again while that is on its way.</summary>
public sealed class StartThrottle(TimeProvider time)
{
    private static readonly TimeSpan StartAgain = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _started = new();

    /// <summary>Whether something may be started: it was not a moment ago.</summary>
    /// <param name="what">What.</param>
    /// <param name="every">How often it may be; null for every few seconds.</param>
    public bool May(string what, TimeSpan? every = null)
    {
        var now = time.GetSteadyNow();
        if (_started.TryGetValue(what, out var last) && now - last < (every ?? StartAgain))
        {
            return false;
        }
        _started[what] = now;
        return true;
    }

    /// <summary>Starts an orchestration, unless it runs.</summary>
    /// <returns>Whether it was started.</returns>
    public async Task<bool> StartAsync(
        string instanceId,
        string orchestration,
        object input,
        DurableTaskClient client,
        CancellationToken cancellationToken,
        TimeSpan? every = null
    )
    {
        if (!May(instanceId, every))
        {
            return false;
        }
        if (await client.GetInstanceAsync(instanceId, cancellation: cancellationToken) is { IsCompleted: false })
        {
            return false;
        }
        return await DurableStart.TryAsync(client, orchestration, input, instanceId, cancellationToken);
    }
}
