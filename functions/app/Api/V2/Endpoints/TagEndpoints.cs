using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about tags.</summary>
internal sealed class TagEndpoints(Tags tags, FleetReader reader, FleetLookup lookup) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/clusters/{id}/tags", OfClusterAsync)
            .Named(
                "ListTagsOfCluster",
                "The instances of a cluster that have tags, with their tags.",
                new() { Answer = typeof(IReadOnlyList<TaggedView>), IsPaged = true }
            );
        group
            .MapGet("/instances/{instance}/tags", ListAsync)
            .Named("ListTags", "Tags of an instance.", new() { IsPaged = true });
        group
            .MapPost("/instances/{instance}/tags", PutAsync)
            .Named(
                "PutTag",
                "Sets a tag on an instance, replacing a tag of the same name.",
                new() { Answer = typeof(TagView), Body = typeof(TagBody) }
            );
        group
            .MapDelete("/instances/{instance}/tags/{name}", RemoveAsync)
            .Named("RemoveTag", "Removes a tag from an instance.", EndpointDoc.NoContent);
        group.MapGet("/tags", FindAsync).Named("FindTagged", "Instances by their tags.", new() { IsPaged = true });
    }

    public async Task<JsonHttpResult<IReadOnlyList<InstanceKey>>> FindAsync(
        string? query,
        HttpContext context,
        CancellationToken cancellationToken
    ) => Listing.Of(context, await tags.FindAsync(query ?? "", EngineSegment.Of(context), cancellationToken));

    public async Task<JsonHttpResult<IReadOnlyList<TagView>>> ListAsync(
        string instance,
        HttpContext context,
        CancellationToken cancellationToken
    ) =>
        Listing.Of<TagView>(
            context,
            [
                .. (
                    await tags.ListAsync(await KeyAsync(instance, context, cancellationToken), cancellationToken)
                ).Select(TagView.Of),
            ]
        );

    public async Task<JsonHttpResult<IReadOnlyList<TaggedView>>> OfClusterAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var view = await reader.ReadAsync(
            await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken),
            cancellationToken
        );
        return Listing.Of<TaggedView>(
            context,
            [
                .. (await tags.OfClusterAsync(view, cancellationToken))
                    .OrderBy(tagged => tagged.Key)
                    .Select(TaggedView.Of),
            ]
        );
    }

    public async Task<IResult> PutAsync(string instance, HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadAsync<TagBody>(
            context.Request,
            "{\"name\":\"rack\",\"value\":\"r12\"}",
            none: null,
            cancellationToken
        );
        var term = Term(body.Name ?? "", body.Value);
        await tags.PutAsync(
            await KeyAsync(instance, context, cancellationToken),
            term,
            context.Caller(),
            cancellationToken
        );
        return TypedResults.Json(new TagView(term.Name, term.Value ?? ""), V2Json.Options);
    }

    public async Task<IResult> RemoveAsync(
        string instance,
        string name,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var key = await KeyAsync(instance, context, cancellationToken);
        return
            await tags.RemoveAsync(key, Term(name, value: null), context.Caller(), cancellationToken) is { Count: > 0 }
            ? TypedResults.NoContent()
            : throw OperationException.NotFound($"{key} has no tag {name}.");
    }

    private static TagTerm Term(string name, string? value)
    {
        if (name.Contains('=', StringComparison.Ordinal))
        {
            throw OperationException.Invalid($"Invalid tag: '{name}': a name has no equals sign.");
        }
        return Tags.ParseTerm(value is null ? name : $"{name}={value}");
    }

    private async Task<InstanceKey> KeyAsync(
        string address,
        HttpContext context,
        CancellationToken cancellationToken
    ) => await lookup.FigureAsync(address, EngineSegment.Of(context), cancellationToken);
}
