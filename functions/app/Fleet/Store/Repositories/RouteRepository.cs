using System.Collections.Concurrent;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Where each cluster's writes go.</summary>
public sealed class RouteRepository(ITableStore store)
{
    private readonly TypedTable<ClusterRoute> _routes = new(store, FleetTables.Routes);

    // Promotions that the store has not taken yet. They are facts, so this process routes by them meanwhile.
    private readonly ConcurrentDictionary<string, ClusterRoute> _unsaved = new(StringComparer.Ordinal);

    /// <summary>All routes.</summary>
    public async Task<List<ClusterRoute>> ListAsync(CancellationToken cancellationToken) =>
        [.. (await _routes.ListAsync(cancellationToken)).Select(route => Newest(route.ClusterId, route)!)];

    /// <summary>A cluster's route; null until it has had a primary.</summary>
    public async Task<ClusterRoute?> FindAsync(string clusterId, CancellationToken cancellationToken) =>
        Newest(clusterId, await _routes.FindAsync(clusterId, cancellationToken));

    /// <summary>Lets this process use a route before it is stored. The next change of the route stores it.</summary>
    public void Anticipate(ClusterRoute route) => _unsaved[route.ClusterId] = route;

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
            var before = Newest(clusterId, row?.Value);
            var after = await decide(before) ?? before;

            // Records compare their lists by reference, so only the text shows that nothing has changed.
            if (after is null || FleetJson.Write(after) == row?.Stored.Json)
            {
                return before;
            }

            var version = await _routes.TrySaveAsync(clusterId, after, row?.Version, cancellationToken);
            if (version is not null)
            {
                return Newest(clusterId, after);
            }
        }
    }

    /// <summary>Removes the routes of clusters that are no longer known.</summary>
    public Task<int> PurgeAsync(IReadOnlySet<string> known, int limit, CancellationToken cancellationToken) =>
        _routes.PurgeAsync(route => !known.Contains(route.ClusterId), limit, cancellationToken);

    private ClusterRoute? Newest(string clusterId, ClusterRoute? stored)
    {
        if (!_unsaved.TryGetValue(clusterId, out var unsaved))
        {
            return stored;
        }

        var isBehind =
            stored is null
            || stored.Epoch < unsaved.Epoch
            || (
                stored.Epoch == unsaved.Epoch
                && stored.Primary != unsaved.Primary
                && stored.Revision <= unsaved.Revision
            );
        if (isBehind)
        {
            return unsaved with { Revision = Math.Max(unsaved.Revision, (stored?.Revision ?? 0) + 1) };
        }

        _unsaved.TryRemove(KeyValuePair.Create(clusterId, unsaved));
        return stored;
    }
}
