using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>The older interfaces: orchestrator's paths and JSON, the form with the engine's name included.</summary>
internal sealed class LegacyEndpoints(
    IEnumerable<ILegacyRoutes> groups,
    StatusCalls status,
    Ham4DbOptions options,
    DataDiskCheck disk
)
{
    /// <summary>Rows of a page.</summary>
    public const int PageSize = 20;

    /// <summary>The last page that can be asked for.</summary>
    public const int MaxPage = int.MaxValue / PageSize;

    private IEnumerable<LegacyRoute> Routes =>
        groups
            .SelectMany(group => group.Routes)
            .Append(LegacyRoute.Read("manage/list", _ => Task.FromResult(LegacyAnswer.Raw(Listing))));

    private List<string> Listing =>
        [
            .. Routes
                .SelectMany(route => route.Methods, (route, method) => $"/api/{route.Path},{method}")
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Maps every path.</summary>
    public void Map(IEndpointRouteBuilder endpoints)
    {
        foreach (var route in Routes)
        {
            endpoints
                .MapMethods("/api/" + route.Path, route.Methods, context => RunAsync(context, route))
                .WithMetadata(route);
        }
        if (
            options.StatusEndpoint.Trim('/') is { Length: > 0 } path
            && Routes.All(route => $"api/{route.Path}" != path)
        )
        {
            endpoints
                .MapMethods("/" + path, status.HealthRoute.Methods, context => RunAsync(context, status.HealthRoute))
                .WithMetadata(status.HealthRoute);
        }
    }

    private async Task RunAsync(HttpContext context, LegacyRoute route)
    {
        var answer = Refuse(context, route) ?? await route.RunAsync(new LegacyCall(context));
        await answer.WriteAsync(context);
    }

    private LegacyAnswer? Refuse(HttpContext context, LegacyRoute route)
    {
        if (!route.Changes)
        {
            return null;
        }
        if (CrossSite.WhyNot(context.Request, options) is { } reason)
        {
            return LegacyAnswer.Forbidden("Forbidden: " + reason);
        }
        if (options.ReadOnly)
        {
            return LegacyAnswer.Error("Unauthorized: this deployment is read-only (ReadOnly is true).");
        }
        // Agents are heard all the same: they would take the refusal for the loss of the manager.
        return !route.IsReport && disk.WhyNot() is { } full ? LegacyAnswer.Error(full) : null;
    }
}
