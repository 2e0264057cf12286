using System.Collections.Concurrent;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>Runs each second: assigns routers to clusters, ends abandoned holds, and has every router read back.</summary>
internal sealed class RouterWatch(
    FleetStore store,
    RouteDecisions decisions,
    RouterUpdater updater,
    TopologyReader topologies,
    Ham4DbOptions options,
    TimeProvider time,
    RouterList configured,
    ILogger<RouterWatch> logger
)
{
    private readonly ConcurrentDictionary<string, (long Revision, long Since)> _holds = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, int> _unassigned = new(StringComparer.Ordinal);

    /// <param name="force">Read every router now, and wait for the outcome.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>What went wrong, if the outcome was awaited.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(bool force, CancellationToken cancellationToken)
    {
        if (!Router.AreConfigured(options))
        {
            return [];
        }

        var clusters = await store.Clusters.ListAsync(cancellationToken);
        clusters = clusters.FindAll(cluster => !ObserveOnly.Applies(options, cluster.Name, cluster.Alias));
        var routes = (await store.Routes.ListAsync(cancellationToken)).ToDictionary(route => route.ClusterId);
        List<(Router Router, string ClusterId)> assigned = [];
        foreach (var router in configured.All().DistinctBy(router => router.Id))
        {
            var cluster = await ChooseAsync(router, clusters, routes, cancellationToken);
            if (cluster is not null)
            {
                assigned.Add((router, cluster.ClusterId));
            }
        }

        var ids = assigned.ToLookup(pair => pair.ClusterId, pair => pair.Router.Id);
        var served = routes.Values.Where(route => route.Routers.Count > 0).Select(route => route.ClusterId);
        foreach (var clusterId in ids.Select(group => group.Key).Union(served))
        {
            var route = routes.GetValueOrDefault(clusterId) ?? await CreateAsync(clusterId, cancellationToken);
            if (route is not null)
            {
                await AssignAsync(route, [.. ids[clusterId]], cancellationToken);
                await ExpireHoldAsync(route, cancellationToken);
            }
        }

        // A router that hangs must not delay the next round of the others.
        var updates = assigned.ConvertAll(pair => updater.UpdateAsync(pair.Router, pair.ClusterId, force));
        return force ? [.. (await Task.WhenAll(updates)).Where(problem => problem.Length > 0)] : [];
    }

    // A router stays with its cluster when a second one matches, and when a promotion changes the name that matched.
    private async Task<ClusterRecord?> ChooseAsync(
        Router router,
        List<ClusterRecord> clusters,
        Dictionary<string, ClusterRoute> routes,
        CancellationToken cancellationToken
    )
    {
        var id = router.Id;
        var owner = clusters.Find(cluster => routes.GetValueOrDefault(cluster.ClusterId)?.Find(id) is not null);
        if (owner is not null && ClusterFilters.Matches(router.Clusters, owner.Name, owner.Alias))
        {
            return owner;
        }

        List<ClusterRecord> matches = [];
        foreach (
            var cluster in clusters.Where(cluster =>
                cluster.Primary is { } primary
                && router.Speaks(primary.Engine)
                && ClusterFilters.Matches(router.Clusters, cluster.Name, cluster.Alias)
            )
        )
        {
            // Of two clusters with one alias the first keeps it, as in the keys.
            var (key, _) = await store.PrimaryEndpoints.FindAsync(
                PrimaryEndpoint.Of(cluster, options.KVClusterMasterPrefix),
                cancellationToken
            );
            if (!clusters.Exists(other => other.ClusterId == key?.ClusterId && other.ClusterId != cluster.ClusterId))
            {
                matches.Add(cluster);
            }
        }

        var chosen = matches is [var only] ? only : owner;
        if (chosen is null && clusters.Count > 0 && _unassigned.GetValueOrDefault(id, -1) != matches.Count)
        {
            _unassigned[id] = matches.Count;
            RoutingLog.Problem(
                logger,
                $"{router.Name} is not managed, because its Clusters match {matches.Count} clusters instead of one."
            );
        }

        return chosen;
    }

    private async Task<ClusterRoute?> CreateAsync(string clusterId, CancellationToken cancellationToken)
    {
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        var topology = await topologies.ReadAsync(clusterId, cancellationToken);
        return TrafficRoles.Observed(topology, state) is { } primary
            ? await decisions.ObserveAsync(clusterId, primary, state.Epoch, cancellationToken)
            : null;
    }

    private async Task AssignAsync(ClusterRoute route, List<string> ids, CancellationToken cancellationToken)
    {
        if (route.Routers.Select(router => router.Id).SequenceEqual(ids))
        {
            return;
        }

        await store.Routes.UpdateAsync(route.ClusterId, Assign, cancellationToken);

        // An entry that was edited may be a router that is still held, so it inherits the oldest revision.
        ClusterRoute Assign(ClusterRoute now)
        {
            var revision = now.Routers.Select(router => router.Revision).Append(now.Revision).Min();
            return now with { Routers = ids.ConvertAll(id => now.Find(id) ?? new RouterStatus(id, revision)) };
        }
    }

    private async Task ExpireHoldAsync(ClusterRoute route, CancellationToken cancellationToken)
    {
        if (route.Hold is not { } budget)
        {
            _holds.TryRemove(route.ClusterId, out _);
            return;
        }

        var first = (route.Revision, time.GetTimestamp());
        var seen = _holds.AddOrUpdate(route.ClusterId, first, (_, known) =>
            known.Revision == route.Revision ? known : first
        );
        var state = await store.States.GetAsync(route.ClusterId, cancellationToken);
        if (state.ActiveRecovery is null || time.GetElapsedTime(seen.Since) > budget)
        {
            await store.Routes.UpdateAsync(
                route.ClusterId,
                now => now.Revision == route.Revision ? now with { Hold = null, Revision = now.Revision + 1 } : now,
                cancellationToken
            );
        }
    }
}
