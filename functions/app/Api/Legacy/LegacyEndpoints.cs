using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Store;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api.Legacy;

/// <summary>The older interfaces: orchestrator's paths and JSON, the form with the engine's name included.</summary>
internal sealed class LegacyEndpoints(LegacyTable table, Ham4DbOptions options, DataDiskCheck disk)
{
    /// <summary>Rows of a page.</summary>
    public const int PageSize = 20;

    /// <summary>The last page that can be asked for.</summary>
    public const int MaxPage = int.MaxValue / PageSize;


    /// <summary>Maps every line of the table.</summary>
    public void Map(IEndpointRouteBuilder endpoints)
    {
        foreach (var route in table.Routes)
            endpoints.MapMethods("/api/" + route.Path, route.Methods, context => RunAsync(context, route)).WithMetadata(route);
        if (options.StatusEndpoint.Trim('/') is { Length: > 0 } path && table.Routes.All(route => $"api/{route.Path}" != path))
            endpoints.MapMethods("/" + path, table.Health.Methods, context => RunAsync(context, table.Health)).WithMetadata(table.Health);
    }

    private async Task RunAsync(HttpContext context, LegacyRoute route)
    {
        var answer = Refuse(context, route) ?? await route.RunAsync(new LegacyCall(context));
        await answer.WriteAsync(context);
    }

    private LegacyAnswer? Refuse(HttpContext context, LegacyRoute route)
    {
        if (!route.Changes) return null;
        if (CrossSite.WhyNot(context.Request, options) is { } reason) return LegacyAnswer.Forbidden("Forbidden: " + reason);
        if (options.ReadOnly) return LegacyAnswer.Error("Unauthorized: this deployment is read-only (ReadOnly is true).");
        // Agents are heard all the same: they would take the refusal for the loss of the manager.
        return !route.IsReport && disk.WhyNot() is { } full ? LegacyAnswer.Error(full) : null;
    }
}
