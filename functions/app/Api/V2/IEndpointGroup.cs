using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>The endpoints of one resource of <c>/api/v2</c>.</summary>
internal interface IEndpointGroup
{
    /// <summary>Maps them, relative to <c>/api/v2</c>.</summary>
    void Map(RouteGroupBuilder group);
}
