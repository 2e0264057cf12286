using Ham4Db.Functions.Api.Access;
using Ham4Db.Functions.Api.V2.Contracts;
using Ham4Db.Functions.Api.V2.Http;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Configuration.Access;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api.V2.Endpoints;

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
