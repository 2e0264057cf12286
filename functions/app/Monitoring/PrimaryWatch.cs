using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Announces a primary that no recovery promoted: that of a new cluster, an operator's choice or an election's.</summary>
public sealed class PrimaryWatch(
    MonitoredCluster cluster,
    PrimaryAnnouncer announcer,
    FleetStore store,
    ManagerHeartbeats managers,
    Ham4DbOptions options
)
{
    private (InstanceKey Primary, long Epoch, string Alias, DateTimeOffset? Merge)? _announced;
    private Task<bool> _announcing = Task.FromResult(false);

    /// <summary>Runs after each evaluation of the cluster, which does not wait for the announcement.</summary>
    public async Task RunAsync(ClusterRecord record, ClusterTopology topology)
    {
        if (!_announcing.IsCompleted || TrafficRoles.Observed(topology, cluster.State) is not { } primary)
        {
            return;
        }

        var seen = (primary, cluster.State.Epoch, record.Alias, managers.LastReturn);
        var isStored = await _announcing;
        if (!isStored || seen != _announced || await IsRoutedElsewhereAsync(primary))
        {
            _announced = seen;
            _announcing = Task.Run(() => announcer.ObservedAsync(cluster.Id, primary, seen.Epoch));
        }
    }

    // A merge or a late manager can change the stored route after the announcement. Only routers justify a read each round.
    private async Task<bool> IsRoutedElsewhereAsync(InstanceKey primary) =>
        Router.AreConfigured(options)
        && await store.Routes.FindAsync(cluster.Id, CancellationToken.None) is { } route
        && route.Primary != primary;
}
