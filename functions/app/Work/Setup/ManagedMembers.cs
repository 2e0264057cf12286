using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Finds what is monitored of a cluster that is being set up.</summary>
internal sealed class ManagedMembers(FleetStore store, TopologyReader topologies, Ham4DbOptions options)
{
    /// <summary>Fresh probes of the cluster; null if none of its hosts is monitored yet.</summary>
    public async Task<ClusterTopology?> ProbeAsync(IEnumerable<string> hosts, CancellationToken cancellationToken)
    {
        var directory = await store.Directory.GetAsync(cancellationToken);
        var entry = hosts
            .Select(options.Stored.FindHost)
            .OfType<JoinedHost>()
            .Select(host => directory.Find(host.Key))
            .FirstOrDefault(found => found is not null);
        return entry is null
            ? null
            : await topologies.ProbeAsync(entry.ClusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
    }

    /// <exception cref="OperationException">The cluster has no writable primary on a joined host.</exception>
    public async Task<JoinedHost> FindPrimaryAsync(ManagedCluster cluster, CancellationToken cancellationToken)
    {
        var topology = await ProbeAsync(cluster.Hosts, cancellationToken);
        var primary = topology is null ? null : RebuildRules.WorkingPrimary(topology);
        return (primary is null ? null : options.Stored.FindHost(primary.Key.Host))
            ?? throw new OperationException(
                OperationError.Conflict,
                $"{cluster.Name} has no writable primary on a joined host."
            );
    }
}
