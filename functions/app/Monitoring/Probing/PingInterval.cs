using System.Collections.Concurrent;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// How often healthy primaries are pinged: as configured, and less often where this process has many of them for its cores.
/// A hang is then noticed up to a second later. A kill is still noticed at once, by its closed connection.
/// </summary>
public sealed class PingInterval(Ham4DbOptions options)
{
    /// <summary>The longest: one ping each tick.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    // At four a second, pings cost a large fleet more processor time than everything else together.
    private const int PerCoreAndSecond = 100;

    private readonly ConcurrentDictionary<Shard, int> _clustersOfShards = new();
    private volatile int _clusters;

    /// <summary>LivenessPollMilliseconds.</summary>
    public TimeSpan Configured => TimeSpan.FromMilliseconds(options.LivenessPollMilliseconds);

    /// <summary>What holds now.</summary>
    public TimeSpan Current => For(Configured, _clusters, Environment.ProcessorCount);

    /// <summary>Whether this process has too many clusters to ping each primary four times a second.</summary>
    public bool IsFleetLarge => _clusters * 4 > Environment.ProcessorCount * PerCoreAndSecond;

    /// <summary>Takes how many clusters of a shard this process watches.</summary>
    public void Count(Shard shard, int clusters)
    {
        _clustersOfShards[shard] = clusters;
        _clusters = _clustersOfShards.Values.Sum();
    }

    /// <summary>The interval for a number of clusters.</summary>
    internal static TimeSpan For(TimeSpan configured, int clusters, int cores)
    {
        var interval = configured;
        while (interval < Longest && clusters / interval.TotalSeconds > cores * PerCoreAndSecond)
        {
            interval *= 2;
        }
        return interval < Longest ? interval : Longest;
    }
}
