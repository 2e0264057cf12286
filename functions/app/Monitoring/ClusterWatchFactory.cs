namespace Ham4Db.Functions.Monitoring;

/// <summary>Makes the watch of a cluster.</summary>
public sealed class ClusterWatchFactory(WatchServices services)
{
    /// <summary>A watch that knows nothing yet.</summary>
    public ClusterMonitor Create(string clusterId) => new(clusterId, services);
}
