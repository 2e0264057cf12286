using System.Net;
using System.Reflection;
using Ham4Db.Functions.Api;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Template;
using Microsoft.DurableTask.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Simulator.Managers;

internal sealed record ApiResponse(int Status, byte[] Body);

/// <summary>
/// Calls the real handlers of the API without a socket. A manager's own pipeline compiles hundreds of routes, which
/// costs more than a round, so the routes are taken from one pipeline and compiled once for all managers.
/// </summary>
internal static class ApiRoutes
{
    private static List<Route>? _routes;

    public static async Task<ApiResponse> HandleAsync(
        IServiceProvider services,
        string method,
        string url,
        byte[]? body
    )
    {
        using var output = new MemoryStream();
        var context = new DefaultHttpContext { RequestServices = services };
        Describe(context.Request, method, url, body);
        context.Connection.RemoteIpAddress = IPAddress.Loopback;
        context.Response.Body = output;
        context.Features.Set(services.GetRequiredService<DurableTaskClient>());

        _routes ??= Load(services);
        var route = _routes.First(one => one.Matches(context));
        var access = services.GetRequiredService<AccessControl>();
        context.SetEndpoint(route.Endpoint);
        await services
            .GetRequiredService<ApiErrors>()
            .InvokeAsync(context, _ =>
                access.AuthenticateAsync(context, _ => access.AuthorizeAsync(context, route.Handler))
            );
        await context.Features.GetRequiredFeature<IHttpResponseBodyFeature>().CompleteAsync();
        return new(context.Response.StatusCode, output.ToArray());
    }

    private static void Describe(HttpRequest request, string method, string url, byte[]? body)
    {
        var parts = url.Split('?');
        request.Method = method;
        request.Scheme = "http";
        request.Host = new("localhost:3000");
        request.Path = parts[0];
        request.QueryString = new(parts.Length > 1 ? $"?{parts[1]}" : "");
        if (body is not null)
        {
            request.Body = new MemoryStream(body);
            request.ContentType = "application/json";
            request.ContentLength = body.Length;
        }
    }

    private static List<Route> Load(IServiceProvider services) =>
        [
            .. services
                .GetRequiredService<ApiPipeline>()
                .Endpoints.Where(endpoint =>
                    endpoint.RoutePattern.RawText!.StartsWith("/api/v2/", StringComparison.Ordinal)
                )
                .OrderBy(endpoint => endpoint.RoutePattern.InboundPrecedence)
                .Select(endpoint => new Route(endpoint)),
        ];

    private sealed class Route(RouteEndpoint endpoint)
    {
        private readonly TemplateMatcher _matcher = new(new RouteTemplate(endpoint.RoutePattern), []);
        private readonly string _method = endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods[0];

        public RouteEndpoint Endpoint => endpoint;

        public RequestDelegate Handler => field ??= Compile();

        public bool Matches(HttpContext context)
        {
            if (_method != context.Request.Method)
            {
                return false;
            }

            context.Request.RouteValues.Clear();
            return _matcher.TryMatch(context.Request.Path, context.Request.RouteValues);
        }

        private static EndpointFilterDelegate Through<TFilter>(
            EndpointFilterFactoryContext factory,
            EndpointFilterDelegate next
        )
            where TFilter : IEndpointFilter =>
            call => call.HttpContext.RequestServices.GetRequiredService<TFilter>().InvokeAsync(call, next);

        private RequestDelegate Compile()
        {
            var handler = endpoint.Metadata.GetRequiredMetadata<MethodInfo>();
            var builder = new RouteEndpointBuilder(requestDelegate: null, endpoint.RoutePattern, order: 0);
            if (!HttpMethods.IsGet(_method))
            {
                builder.FilterFactories.Add(Through<ChangeFilter>);
                builder.FilterFactories.Add(Through<IdempotencyFilter>);
            }

            var options = new RequestDelegateFactoryOptions
            {
                EndpointBuilder = builder,
                RouteParameterNames = endpoint.RoutePattern.Parameters.Select(parameter => parameter.Name),
            };
            return RequestDelegateFactory
                .Create(handler, context => context.RequestServices.GetRequiredService(handler.DeclaringType!), options)
                .RequestDelegate;
        }
    }
}
