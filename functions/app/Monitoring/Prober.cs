using System.Collections.Concurrent;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Probes the fleet, or a shard of it. Each tick lets every cluster's monitor do what is due; a cluster in trouble delays no other.</summary>
public sealed class Prober(
    IServiceProvider services,
    Discovery discovery,
    PingInterval pings,
    FleetStore store,
    Ham4DbOptions options,
    Shard shard,
    ServiceMetrics metrics,
    TimeProvider time,
    ILogger<Prober> logger
)
{
    private const int SeedsAtOnce = 200;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SeedPatience = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SeedAgain = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, ClusterMonitor> _monitors = new();
    private readonly HashSet<InstanceKey> _seeds = [];
    private Task _seeding = Task.CompletedTask;
    private Task _running = Task.CompletedTask;
    private DateTimeOffset _seedAgain;
    private DateTimeOffset? _ticked;
    private int _seedsTried;
    private bool _begun;

    /// <summary>Whether there are servers to watch and not one of them answers.</summary>
    public bool SeesNothing => !_monitors.IsEmpty && _monitors.Values.All(monitor => monitor.SeesNothing);

    /// <summary>Whether a change of the manager would delay a failover.</summary>
    public bool IsTimingOutage => _monitors.Values.Any(monitor => monitor.IsTimingOutage);

    /// <summary>Does what is due within one second. Work that takes longer goes on beside the next ticks.</summary>
    public async Task TickAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        var now = time.GetSteadyNow();
        var end = now + Tick - TimeSpan.FromMilliseconds(50);
        if (_ticked is { } last)
        {
            metrics.Ticked(now - last > Tick ? now - last - Tick : TimeSpan.Zero);
        }
        _ticked = now;
        await BeginAsync(client, cancellationToken);
        await SeedAsync(cancellationToken);
        var directory = await store.Directory.GetRecentAsync(cancellationToken);
        if (_monitors.Keys.Where(id => !directory.ByCluster.ContainsKey(id)).ToList() is { Count: > 0 } missed)
        {
            await ForgetAsync(missed, cancellationToken);
        }
        var moments = new TickMoments(directory.ByCluster.Count);
        var running = Task.WhenAll(
            directory
                .ByCluster.Where(cluster => shard.Has(cluster.Key))
                .Select(cluster =>
                    _monitors
                        .GetOrAdd(cluster.Key, id => ClusterMonitor.Create(services, id))
                        .TickAsync(
                            cluster.Value,
                            client,
                            end - time.GetSteadyNow(),
                            moments.Of(cluster.Key),
                            cancellationToken
                        )
                )
        );
        _running = _running.IsCompleted ? running : Task.WhenAll(_running, running);
        pings.Count(shard, _monitors.Count);
        // Clusters with a later moment outlast the tick anyway, and a timer leaves out the next run if this one returns a moment too late.
        var until = moments.Count > 1 ? now + (Tick / 4) : end;
        await Task.WhenAny(
            running,
            Task.Delay(
                until - time.GetSteadyNow() is { Ticks: > 0 } left ? left : TimeSpan.Zero,
                time,
                cancellationToken
            )
        );
    }

    /// <summary>Closes everything that is open towards the fleet, when all that was begun has ended: the ticks' token is cancelled before.</summary>
    public async Task StopAsync()
    {
        await Task.WhenAll(_running, _seeding).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        pings.Count(shard, clusters: 0);
        foreach (var id in _monitors.Keys)
        {
            if (!_monitors.TryRemove(id, out var monitor))
            {
                continue;
            }
            await monitor.ForgetAsync();
            monitor.Dispose();
        }
    }

    // What a look missed may have been found again since: what is removed is what is not there now.
    private async Task ForgetAsync(IEnumerable<string> missed, CancellationToken cancellationToken)
    {
        var directory = await store.Directory.GetAsync(cancellationToken);
        foreach (var gone in missed.Where(id => !directory.ByCluster.ContainsKey(id)))
        {
            if (_monitors.TryRemove(gone, out var monitor))
            {
                await monitor.ForgetAsync();
                monitor.Dispose();
            }

            await store.RemoveClusterAsync(gone, cancellationToken);
        }
    }

    private async Task BeginAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (_begun)
        {
            return;
        }
        _begun = true;
        await StartupSelfTest.StartAsync(client, cancellationToken);
        foreach (var seed in options.DiscoverySeeds)
        {
            if (DiscoverySeed.TryParse(seed, options.DefaultInstancePort, out var key) && shard.Has(key.ToString()))
            {
                _seeds.Add(key);
            }
        }
    }

    // Seeds that do not answer delay no round, and are tried again: the whole fleet may be down when this starts. Of very many some wait, so that those that are asked have their answer read in time.
    private async Task SeedAsync(CancellationToken cancellationToken)
    {
        // Where some were found, the others may only have been too many at once.
        if (
            _seeds.Count == 0
            || !_seeding.IsCompleted
            || (time.GetSteadyNow() < _seedAgain && _seeds.Count == _seedsTried)
        )
        {
            return;
        }
        (_seedAgain, _seedsTried) = (time.GetSteadyNow() + SeedAgain, _seeds.Count);
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = SeedsAtOnce,
            CancellationToken = cancellationToken,
        };
        _seeding = Parallel.ForEachAsync(_seeds.ToList(), parallel, async (seed, stop) => await SeedAsync(seed, stop));
        await Task.WhenAny(_seeding, Task.Delay(SeedPatience, time, cancellationToken));
    }

    private async Task SeedAsync(InstanceKey seed, CancellationToken cancellationToken)
    {
        try
        {
            var isKnown = await store.Directory.FindAsync(seed, cancellationToken) is not null;
            var failure = isKnown ? null : (await discovery.DiscoverAsync(seed, cancellationToken)).Failure;
            if (failure is not null)
            {
                Log.SeedNotDiscovered(logger, seed.ToString(), failure.Message);
                await store.FailedSeeds.SaveAsync(
                    new FailedSeed(seed, failure.Message, time.GetUtcNow()),
                    cancellationToken
                );
            }
            else
            {
                await store.FailedSeeds.RemoveAsync(seed, cancellationToken);
            }

            if (failure is null or { Kind: ProbeFailureKind.NotAllowed })
            {
                lock (_seeds)
                {
                    _seeds.Remove(seed);
                }
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Log.SeedNotDiscovered(logger, seed.ToString(), exception.Message);
        }
    }
}
