using Ham4Db.Functions.State.Clusters;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Store.Repositories;

/// <summary>Where each cluster's writes go.</summary>
public sealed class RouteRepository(ITableStore store)
{
    private readonly TypedTable<ClusterRoute> _routes = new(store, FleetTables.Routes);

    /// <summary>All routes.</summary>
    public Task<List<ClusterRoute>> ListAsync(CancellationToken cancellationToken) =>
        _routes.ListAsync(cancellationToken);

    /// <summary>A cluster's route; null until it has had a primary.</summary>
    public Task<ClusterRoute?> FindAsync(string clusterId, CancellationToken cancellationToken) =>
        _routes.FindAsync(clusterId, cancellationToken);

    /// <summary>Changes a route, if there is one.</summary>
    public Task<ClusterRoute?> UpdateAsync(
        string clusterId,
        Func<ClusterRoute, ClusterRoute> change,
        CancellationToken cancellationToken
    ) => DecideAsync(clusterId, route => Task.FromResult(route is null ? null : change(route)), cancellationToken);

    /// <summary>Creates or changes a route. The decision is made again if another writer was faster.</summary>
    public async Task<ClusterRoute?> DecideAsync(
        string clusterId,
        Func<ClusterRoute?, Task<ClusterRoute?>> decide,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var row = await _routes.FindRowAsync(clusterId, cancellationToken);
            var before = row?.Value;
            var after = await decide(before);
            if (after is null || after == before)
            {
                return before;
            }

            var version = await _routes.TrySaveAsync(clusterId, after, row?.Version, cancellationToken);
            if (version is not null)
            {
                return after;
            }
        }
    }

    /// <summary>Removes the routes of clusters that are no longer known.</summary>
    public Task<int> PurgeAsync(IReadOnlySet<string> known, int limit, CancellationToken cancellationToken) =>
        _routes.PurgeAsync(route => !known.Contains(route.ClusterId), limit, cancellationToken);
}
