using Ham4Db.Functions.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>The caller as a resource.</summary>
internal sealed class MeEndpoint(Ham4DbOptions options) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group.MapGet("/me", Get).Named("WhoAmI", "Who the caller is, and what they may do.");
    }

    public JsonHttpResult<MeView> Get(HttpContext context) =>
        TypedResults.Json(
            MeView.Of(context.Features.Get<Authentication>()?.Identity ?? CallerIdentity.Anybody, options.ReadOnly),
            V2Json.Options
        );
}
