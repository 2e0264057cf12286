using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Shows the routers of a cluster from the store, without contacting them.</summary>
internal sealed class RouterEndpoints(FleetLookup lookup, FleetStore store, RouterList configured) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group) =>
        group
            .MapGet("/clusters/{id}/routers", ListAsync)
            .Named("ListRouters", "The routers that Ham4Db updates for a cluster.");

    private async Task<JsonHttpResult<IReadOnlyList<RouterView>>> ListAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var route = await store.Routes.FindAsync(cluster.ClusterId, cancellationToken);
        List<RouterView> routers = [];
        foreach (var router in configured.All().DistinctBy(router => router.Id))
        {
            if (route?.Find(router.Id) is { } status)
            {
                routers.Add(RouterView.Of(router.Name, status, route));
            }
        }

        return TypedResults.Json<IReadOnlyList<RouterView>>(routers, V2Json.Options);
    }
}
