using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about keys under which primaries are found.</summary>
internal sealed class KeyValueEndpoints(KeyValues keyValues) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group.MapGet("/kv", ListAsync).Named("ListKeys", "Service discovery keys of the primaries.");
        group.MapGet("/kv/{**key}", GetAsync).Named("GetKey", "The value of a key.");
    }

    public async Task<JsonHttpResult<IReadOnlyList<KeyValuePair<string, string>>>> ListAsync(
        string? prefix,
        CancellationToken cancellationToken
    ) => TypedResults.Json(await keyValues.ListAsync(prefix ?? "", cancellationToken), V2Json.Options);

    public async Task<JsonHttpResult<KeyValuePair<string, string>>> GetAsync(
        string key,
        CancellationToken cancellationToken
    ) => TypedResults.Json(await keyValues.GetAsync(key, cancellationToken), V2Json.Options);
}
