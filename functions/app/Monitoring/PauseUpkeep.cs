using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Tells whether the monitored cluster is paused, and passes its latest pause on to agents that have missed it.</summary>
public sealed class PauseUpkeep(
    MonitoredCluster cluster,
    AgentDirectory agents,
    AgentPauses pauses,
    BackgroundTasks background,
    StartThrottle starts,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private (long Serial, long At) _seen;

    /// <summary>Whether Ham4Db must change nothing.</summary>
    public bool IsPaused => !options.Pauses.IsEmpty && options.Pauses.Find(cluster.Instances.Keys) is not null;

    /// <summary>Starts the calls that are due, without waiting for them.</summary>
    public void Begin()
    {
        if (options.Pauses.IsEmpty)
        {
            return;
        }

        var servers = options.Stored.ServersBeside([.. cluster.Instances.Keys]);
        if (options.Pauses.FindLatest(servers) is not { } latest)
        {
            return;
        }

        var behind = servers.FindAll(key =>
            agents.Find(key) is { IsLive: true }
            && options.Pauses.FindLatest([key]) is var own
            && (own?.Serial ?? 0) < latest.Serial
            && (latest.IsActive || own is { IsActive: true })
        );

        // The command itself tells the primary last, so this waits until it has had its time.
        _seen = _seen.Serial == latest.Serial ? _seen : (latest.Serial, time.GetTimestamp());
        if (behind.Count > 0 && time.GetElapsedTime(_seen.At) > Interval && starts.May("pause", Interval))
        {
            background.Observe(pauses.OfferAsync(behind, latest));
        }
    }
}
