using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Gives what analysis and planning know of all clusters, or of one.</summary>
internal sealed class SnapshotEndpoint(FleetReader reader, FleetLookup lookup, Ham4DbOptions options, TimeProvider time)
    : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/snapshot", GetAsync)
            .Named(
                "TakeSnapshot",
                "The input of analysis and planning, for one cluster or all, for offline use. Contains no credentials."
            )
            .FilteredByCluster();
    }

    public async Task<JsonHttpResult<FleetSnapshot>> GetAsync(
        string? cluster,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var views = await V2Scope.ViewsAsync(reader, lookup, cluster, context, cancellationToken);
        return TypedResults.Json(
            new FleetSnapshot
            {
                Format = FleetSnapshot.FormatName,
                Version = FleetSnapshot.CurrentVersion,
                TakenAt = time.GetUtcNow(),
                InstancePollSeconds = options.InstancePollSeconds,
                Clusters = [.. views.Select(ClusterSnapshot.Of)],
            },
            V2Json.Options
        );
    }
}
