using Ham4Db.Functions.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about the service itself.</summary>
internal sealed class ConfigurationEndpoints(ConfigurationState state) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/configuration", Get)
            .Named("GetConfiguration", "The running configuration, and keys that have no effect.");
    }

    public JsonHttpResult<ConfigurationView> Get() => TypedResults.Json(ConfigurationView.Of(state), V2Json.Options);
}
