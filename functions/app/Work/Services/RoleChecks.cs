using System.Collections.Concurrent;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Work;

/// <summary>Answers the checks of load balancers, over HTTP and as HAProxy's agent.</summary>
internal sealed class RoleChecks(
    FleetLookup lookup,
    FleetReader reader,
    FleetStore store,
    ProbeRequests probes,
    ILogger<RoleChecks> logger
)
{
    private readonly ConcurrentDictionary<string, bool> _warnedClusters = new(StringComparer.Ordinal);

    public async Task<RoleCheck> FindPrimaryAsync(ClusterView view, CancellationToken cancellationToken)
    {
        var areWritesStopped = false;
        if (view.State.ActiveRecovery is { Kind: RecoveryKind.PlannedTakeover } switchover)
        {
            var steps = await store.Steps.ListAsync(switchover.Uid, cancellationToken);
            areWritesStopped =
                steps.Exists(step => step.Step == RecoveryTimeline.Demote)
                && !steps.Exists(step => step.Step == RecoveryTimeline.UndoDemotion && step.HasSucceeded());
        }

        var route = await store.Routes.FindAsync(view.Record.ClusterId, cancellationToken);
        var check = TrafficRoles.Primary(view, route, areWritesStopped);
        if (view.DetachedSince is null)
        {
            return check;
        }

        // Without the shared store, only probes reveal another manager's switchover, so they run each second.
        // A ping from here could use up the connection that is kept for fencing.
        foreach (var member in view.Topology.Members.Values.Where(member => member.IsLastCheckValid))
        {
            probes.Want(member.Key);
        }

        var mayHaveSuccessor = check.Instance is null && view.State.ActiveRecovery is null;
        return mayHaveSuccessor ? check with { IsGuess = true, IsCutOff = true } : check;
    }

    public async Task<RoleCheck> IsPrimaryAsync(
        string address,
        string? cluster,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        var instance = await lookup.ReadNamedAsync(address, engine, cancellationToken);
        if (await IsOutsideAsync(instance.Cluster, cluster, cancellationToken))
        {
            return Outsider(instance);
        }

        var check = await FindPrimaryAsync(instance.Cluster, cancellationToken);
        var isOther =
            check.Instance is { } primary && primary != instance.Cluster.Topology.CanonicalKey(instance.Member.Key);
        return isOther ? check with { Instance = null, Problem = $"The primary is {check.Instance}." } : check;
    }

    public async Task<RoleCheck> IsReplicaAsync(
        string address,
        string? cluster,
        DatabaseEngine? engine,
        int maxLagSeconds,
        CancellationToken cancellationToken
    )
    {
        var instance = await lookup.ReadNamedAsync(address, engine, cancellationToken);
        if (await IsOutsideAsync(instance.Cluster, cluster, cancellationToken))
        {
            return Outsider(instance);
        }

        var (view, member) = (instance.Cluster, instance.Member);

        // The regular probes cannot enforce a limit below the polling period.
        var isDue = (view.Now - member.LastChecked).TotalSeconds >= maxLagSeconds - 1;
        if (member.IsLastCheckValid && maxLagSeconds < view.Options.InstancePollSeconds && isDue)
        {
            probes.Want(member.Key);
        }

        // Without the shared store, this manager does not know which downtimes have begun or ended.
        var check = TrafficRoles.Replica(view, member, maxLagSeconds);
        return view.DetachedSince is null ? check : check with { IsGuess = true };
    }

    private static RoleCheck Outsider(KnownInstance instance) =>
        RoleCheck.No($"{instance.Member.Key} belongs to another cluster, {instance.Cluster.Record.ClusterId}.");

    // A name that no cluster has excludes nothing, so that a changed alias does not stop an application.
    private async Task<bool> IsOutsideAsync(ClusterView own, string? name, CancellationToken cancellationToken)
    {
        var id = own.Record.ClusterId;
        if (string.IsNullOrEmpty(name) || name == id)
        {
            return false;
        }

        var clusters = await reader.ListAsync(engine: null, cancellationToken);
        var named = clusters.Where(cluster => cluster.ClusterId == name || cluster.Alias == name).ToList();
        if (named.Count == 0)
        {
            WarnOnce(id, name);
        }
        else if (named.Count > 1)
        {
            // A detached replica can inherit the alias with its data. The first cluster keeps it, as in the keys.
            var (key, _) = await store.PrimaryEndpoints.FindAsync(
                PrimaryEndpoint.Of(named[0], own.Options.KVClusterMasterPrefix),
                cancellationToken
            );
            var owner = named.Find(cluster => cluster.ClusterId == key?.ClusterId);
            named = owner is null ? named : [owner];
        }

        return named.Count > 0 && !named.Exists(cluster => cluster.ClusterId == id);
    }

    private void WarnOnce(string clusterId, string name)
    {
        var isFirst = _warnedClusters.TryAdd(clusterId, true);
        if (isFirst)
        {
            RoutingLog.UnknownCluster(logger, clusterId, VisibleText.Of(name));
        }
    }
}
