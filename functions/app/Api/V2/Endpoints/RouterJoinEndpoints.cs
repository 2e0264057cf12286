using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>What <c>ham4db router add</c> calls. The join token in the body is its only credential.</summary>
internal sealed class RouterJoinEndpoints(RouterJoining routers, Audit audit, Ham4DbOptions options) : IEndpointGroup
{
    private const string Example = """{"token":"...","cluster":"shop"}""";

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapPost("/join/router", JoinRouterAsync)
            .Named(
                "JoinRouter",
                "Verifies and registers an HAProxy. dryRun only lists what it is to serve.",
                new() { Body = typeof(JoinRouterBody), Query = [DryRun.Query] }
            );
        group
            .MapPost("/join/pgbouncer-account", PreparePoolerAsync)
            .Named(
                "PreparePgBouncer",
                "Creates the role with which a cluster's PgBouncers look up passwords.",
                new() { Body = typeof(PoolerAccountBody) }
            );
        group
            .MapPost("/join/pgbouncer", JoinPoolerAsync)
            .Named("JoinPgBouncer", "Verifies and registers a PgBouncer.", new() { Body = typeof(JoinRouterBody) });
    }

    private static async Task<RouterRequest> ReadAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadOpenAsync<JoinRouterBody>(context.Request, Example, cancellationToken);
        var router = new JoinedRouter(
            body.Name ?? "",
            body.Port is null ? 0 : JoinEndpoints.PortOf("port", body.Port),
            JoinEndpoints.PortOf("adminPort", body.AdminPort),
            Required.Text("fingerprint", body.Fingerprint),
            JoinedAt: default
        );
        return new(body.Token, body.Cluster ?? "", router, body.VirtualIp);
    }

    private async Task<JsonHttpResult<IReadOnlyList<RoutedClusterView>>> JoinRouterAsync(
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var request = await ReadAsync(context, cancellationToken);
        var isDryRun = DryRun.IsAsked(context.Request);
        var served = await routers.JoinAsync(request, isDryRun, cancellationToken);
        if (!isDryRun)
        {
            await AuditAsync(context, $"The router {request.Router.Host} serves {request.Cluster}.");
        }

        return TypedResults.Json<IReadOnlyList<RoutedClusterView>>(
            served.ConvertAll(entry => Show(entry.Cluster, entry.Router)),
            V2Json.Options
        );
    }

    private async Task<JsonHttpResult<PoolerAccountView>> PreparePoolerAsync(
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadOpenAsync<PoolerAccountBody>(context.Request, Example, cancellationToken);
        var (cluster, password) = await routers.PreparePoolerAsync(body.Token, body.Cluster ?? "", cancellationToken);
        await AuditAsync(context, $"A router has received PgBouncer's password for {cluster.Name}.");
        return TypedResults.Json(new PoolerAccountView(password, ServersOf(cluster)), V2Json.Options);
    }

    private async Task<JsonHttpResult<RoutedClusterView>> JoinPoolerAsync(
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var request = await ReadAsync(context, cancellationToken);

        // The console and the applications share one port.
        var entry = request.Router with { Port = request.Router.AdminPort };
        var (cluster, router) = await routers.JoinPoolerAsync(request with { Router = entry }, cancellationToken);
        await AuditAsync(context, $"The PgBouncer on {router.Host} serves {cluster.Name}.");
        return TypedResults.Json(Show(cluster, router), V2Json.Options);
    }

    private RoutedClusterView Show(ManagedCluster cluster, JoinedRouter router) =>
        new(cluster.Name, router.Port, ServersOf(cluster));

    private List<string> ServersOf(ManagedCluster cluster) =>
        [.. options.Stored.HostsBeside(cluster.Hosts).Select(host => $"{host.Key}")];

    private Task AuditAsync(HttpContext context, string message) =>
        audit.WriteAsync("join", "", instance: null, context.Caller(), message);
}
