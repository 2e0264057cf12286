using Ham4Db.Functions.Probing;
using Ham4Db.Functions.Routing;
using Ham4Db.Functions.State.Clusters;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Announces a primary that no recovery promoted: that of a new cluster, an operator's choice or an election's.</summary>
public sealed class PrimaryWatch(MonitoredCluster cluster, PrimaryAnnouncer announcer)
{
    private (InstanceKey Primary, long Epoch, string Alias)? _announced;
    private Task<bool> _announcing = Task.FromResult(false);

    /// <summary>Runs after each evaluation of the cluster, which does not wait for the announcement.</summary>
    public async Task RunAsync(ClusterRecord record, ClusterTopology topology)
    {
        if (!_announcing.IsCompleted || TrafficRoles.Observed(topology, cluster.State) is not { } primary)
        {
            return;
        }

        var seen = (primary, cluster.State.Epoch, record.Alias);
        var isStored = await _announcing;
        if (!isStored || seen != _announced)
        {
            _announced = seen;
            _announcing = Task.Run(() => announcer.ObservedAsync(cluster.Id, primary, seen.Epoch));
        }
    }
}
