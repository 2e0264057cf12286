using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary><c>/api/v2</c>: resources, typed results, problem details.</summary>
internal sealed class V2Endpoints(
    IEnumerable<IEndpointGroup> groups,
    DocumentationEndpoints documentation,
    ChangeFilter change,
    IdempotencyFilter idempotency
)
{
    /// <summary>Maps every resource.</summary>
    public void Map(IEndpointRouteBuilder endpoints)
    {
        var root = endpoints.MapGroup(DocumentMaker.Root);
        ((IEndpointConventionBuilder)root).Add(GuardChanges);
        foreach (var group in groups)
        {
            group.Map(root);
        }
        documentation.Describe(endpoints);
    }

    // By HTTP method, so that a new endpoint cannot forget it.
    private void GuardChanges(EndpointBuilder endpoint)
    {
        if (
            endpoint
                .Metadata.OfType<IHttpMethodMetadata>()
                .Single()
                .HttpMethods.All(method => HttpMethods.IsGet(method) || HttpMethods.IsHead(method))
        )
        {
            return;
        }
        endpoint.FilterFactories.Add((_, next) => context => change.InvokeAsync(context, next));
        endpoint.FilterFactories.Add((_, next) => context => idempotency.InvokeAsync(context, next));
    }
}
