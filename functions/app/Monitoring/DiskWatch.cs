using System.Collections.Concurrent;
using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Asks the agents of a cluster for free disk space from time to time. The results feed the verdict and the analysis.</summary>
public sealed class DiskWatch(EngineRegistry engines, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<(InstanceKey Server, string Path), DiskTrend> _trends = new();
    private readonly ConcurrentDictionary<InstanceKey, List<CheckLine>> _findings = new();
    private readonly ConcurrentDictionary<InstanceKey, bool> _isFull = new();
    private readonly ConcurrentDictionary<InstanceKey, bool> _wasFull = new();
    private readonly long _started = time.GetTimestamp();
    private TimeSpan _due = Interval;
    private Task _running = Task.CompletedTask;

    /// <summary>The disks that are filling or almost full.</summary>
    public IEnumerable<CheckLine> FindingsOf(ClusterTopology topology) =>
        topology.Members.Keys.SelectMany(key => _findings.GetValueOrDefault(key) ?? []);

    /// <summary>Whether a disk of a server had no space at its latest measurement.</summary>
    public bool IsFull(InstanceKey key) => _isFull.GetValueOrDefault(key);

    /// <summary>Whether a disk of a server had no space in the minute before its latest measurement.</summary>
    public bool WasFull(InstanceKey key) => _wasFull.GetValueOrDefault(key);

    /// <summary>Starts a measurement if one is due, without waiting for it.</summary>
    public void Begin(ClusterTopology topology, CancellationToken cancellationToken)
    {
        var now = time.GetElapsedTime(_started);
        var isPrimaryStuck = topology.Primary is { IsLastCheckPartial: true, HoldsProtectedTerm: true };
        if ((now >= _due || isPrimaryStuck) && _running.IsCompleted)
        {
            _due = now + Interval;
            _running = Task.WhenAll(topology.Members.Keys.Select(key => MeasureAsync(key, cancellationToken)));
        }
    }

    private async Task MeasureAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (engines.For(key).Control is not { } control)
        {
            return;
        }

        try
        {
            var disks = await control.ReadDisksAsync(key, cancellationToken);
            var now = time.GetElapsedTime(_started);
            _isFull[key] = disks.Any(disk => disk.IsFull());
            _wasFull[key] = disks.Any(disk => disk.WasFull());
            _findings[key] =
            [
                .. disks
                    .Select(disk => _trends.GetOrAdd((key, disk.Path), _ => new()).Add(key, disk, now))
                    .OfType<CheckLine>(),
            ];
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // A silent agent does not show that space was freed, so the last finding stays. Its last minute passes.
            _wasFull[key] = false;
        }
    }
}
