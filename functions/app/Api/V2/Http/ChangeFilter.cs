using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Refuses changes to other sites' pages, where the configuration says read-only, and where they could not be kept.</summary>
internal sealed class ChangeFilter(Ham4DbOptions options, DataDiskCheck disk) : IEndpointFilter
{
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (WhyNot(http.Request) is not { } reason)
        {
            // A wait that makes no sense is refused before anything is done, not after it.
            _ = WaitChoice.Asked(http.Request);
            // Agents are heard all the same: they would take the refusal for the loss of the manager.
            var isReport =
                http.GetEndpoint() is RouteEndpoint endpoint && AccessTable.Of(endpoint) is { Role: AccessRole.Agent };
            if (!isReport && !DryRun.IsAsked(http.Request) && disk.WhyNot() is { } full)
            {
                throw new StoreUnavailableException(full);
            }
            return await next(context);
        }

        await V2Problem.WriteAsync(http, StatusCodes.Status403Forbidden, reason);
        return Results.Empty;
    }

    private string? WhyNot(HttpRequest request)
    {
        if (CrossSite.WhyNot(request, options) is { } reason)
        {
            return "Forbidden: " + reason;
        }
        return options.ReadOnly ? "This deployment is read-only (ReadOnly is true)." : null;
    }
}
