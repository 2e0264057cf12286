using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about pools.</summary>
internal sealed class PoolEndpoints(Pools pools, FleetReader reader, FleetLookup lookup) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/clusters/{id}/pools", OfClusterAsync)
            .Named("ListPoolsOfCluster", "The instances of a cluster that are in pools, by pool.");
        group.MapGet("/pools", ListAsync).Named("ListPools", "All pools.", new() { IsPaged = true });
        group
            .MapPost("/pools", SubmitAsync)
            .Named(
                "SubmitPool",
                "Submits a pool, in place of one of the same name.",
                new() { Answer = typeof(InstancePool), Body = typeof(PoolBody) }
            );
        group.MapDelete("/pools/{name}", RemoveAsync).Named("RemovePool", "Ends a pool.", EndpointDoc.NoContent);
    }

    public async Task<JsonHttpResult<IReadOnlyList<InstancePool>>> ListAsync(
        HttpContext context,
        CancellationToken cancellationToken
    ) => Listing.Of(context, await pools.ListAsync(cancellationToken));

    public async Task<JsonHttpResult<IReadOnlyDictionary<string, IReadOnlyList<InstanceKey>>>> OfClusterAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        return TypedResults.Json(
            await pools.OfClusterAsync(await reader.ReadAsync(cluster, cancellationToken), name: "", cancellationToken),
            V2Json.Options
        );
    }

    public async Task<IResult> SubmitAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadAsync<PoolBody>(
            context.Request,
            "{\"name\":\"readers\",\"instances\":[\"host:port\"]}",
            none: null,
            cancellationToken
        );
        if (body.Instances is not { Count: > 0 } instances || instances.Any(address => address is null))
        {
            throw OperationException.Invalid("Give the instances of the pool; to end a pool, delete it.");
        }
        await pools.SubmitAsync(
            body.Name ?? "",
            instances,
            EngineSegment.Of(context),
            context.Caller(),
            cancellationToken
        );
        return TypedResults.Json(
            (await pools.ListAsync(cancellationToken)).FirstOrDefault(pool => pool.Name == body.Name),
            V2Json.Options
        );
    }

    public async Task<IResult> RemoveAsync(string name, HttpContext context, CancellationToken cancellationToken)
    {
        if ((await pools.ListAsync(cancellationToken)).All(pool => pool.Name != name))
        {
            throw OperationException.NotFound($"There is no pool {name}.");
        }
        await pools.SubmitAsync(name, [], engine: null, context.Caller(), cancellationToken);
        return TypedResults.NoContent();
    }
}
