using System.Collections.Concurrent;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Without the shared store, every manager monitors every cluster, and none can record that it has sent an alert. The
/// alerts are therefore sent by the first one that responds: the cluster's last monitor, then the others by name.
/// </summary>
public sealed class AlertPrecedence(
    FleetStore store,
    KnownManagers known,
    ThisManager self,
    ShardLeaseMonitor leases,
    PortCheck ports,
    BackgroundTasks background,
    TimeProvider time
)
{
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    // A manager can respond and still be unable to send. A repeated alert is better than none.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, long> _askedAt = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> _respondedAt = new(StringComparer.Ordinal);

    /// <summary>Whether a manager that goes first has responded lately. Each call has those managers asked again.</summary>
    public bool IsLeftToAnother(string clusterId)
    {
        if (store.DetachedSince is not { } since || (time.GetUtcNow() - since).Duration() > LongestWait)
        {
            return false;
        }

        var ahead = known
            .All.OrderByDescending(manager =>
                manager.Shards.Any(shard => new Shard(shard, leases.Count).Has(clusterId))
            )
            .TakeWhile(manager => manager.Address != self.Address)
            .ToList();
        foreach (var manager in ahead.Where(manager => !IsWithin(_askedAt, manager, AskEvery)))
        {
            _askedAt[manager.Address] = time.GetTimestamp();
            background.Observe(AskAsync(manager));
        }

        return ahead.Exists(manager => IsWithin(_respondedAt, manager, Silence));
    }

    private async Task AskAsync(KnownManager manager)
    {
        if (await ports.RespondsAsync(manager.Address))
        {
            _respondedAt[manager.Address] = time.GetTimestamp();
        }
    }

    private bool IsWithin(ConcurrentDictionary<string, long> times, KnownManager manager, TimeSpan span) =>
        times.TryGetValue(manager.Address, out var at) && time.GetElapsedTime(at) < span;
}
