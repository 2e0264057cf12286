using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Ham4Db.Agents;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Agents;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Common;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Configuration.Hosts;
using Ham4Db.Functions.Configuration.Joining;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Readiness;
using Ham4Db.Functions.ReadModel;
using Ham4Db.Functions.Rebuilding;
using Ham4Db.Functions.RollingRestarts;
using Ham4Db.Functions.Services;
using Ham4Db.Functions.State.Clusters;
using Ham4Db.Functions.State.Operations;
using Ham4Db.Functions.State.Setup;
using Ham4Db.Functions.Store;
using Ham4Db.OpenGaussAgent.Protocol;
using Ham4Db.Storage;
using Microsoft.Azure.Functions.Worker;
using Microsoft.DurableTask;
using Microsoft.DurableTask.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Functions.Setup;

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
            : await topologies.ProbeAsync(entry.ClusterId, Evidence.Patient, dead: null, cancellationToken);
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
