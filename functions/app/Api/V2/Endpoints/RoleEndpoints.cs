using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>What load balancers ask: 200 where traffic may be sent, 503 with the reason where not.</summary>
internal sealed class RoleEndpoints(FleetLookup lookup, FleetReader reader, RoleChecks checks, Ham4DbOptions options)
    : IEndpointGroup
{
    private const string Cluster = "cluster";
    private const string MaxLag = "max-lag";
    private const int MaxMaxLag = 86_400;

    private static readonly string[] Methods = ["GET", "HEAD"];

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapMethods("/clusters/{id}/primary", Methods, OfClusterAsync)
            .WithMetadata(LoadBalancerCheck.Mark)
            .Named(
                "GetPrimary",
                "The primary of a cluster: 200 from its promotion until its demotion begins, else 503.",
                new() { Answer = typeof(RoleView) }
            );
        group
            .MapMethods("/instances/{instance}/primary", Methods, IsPrimaryAsync)
            .WithMetadata(LoadBalancerCheck.Mark)
            .Named(
                "IsPrimary",
                "200 where the instance (host:port) is that primary, else 503. ?cluster= takes an id or alias.",
                new() { Answer = typeof(RoleView), Query = [Cluster] }
            );
        group
            .MapMethods("/instances/{instance}/replica", Methods, IsReplicaAsync)
            .WithMetadata(LoadBalancerCheck.Mark)
            .Named(
                "IsReplica",
                "200 where the instance (host:port) replicates and lags by no more than ?max-lag= seconds, else 503.",
                new() { Answer = typeof(RoleView), Query = [MaxLag, Cluster] }
            );
    }

    private async Task OfClusterAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var record = await lookup.FindNamedClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var view = await reader.ReadAsync(record, cancellationToken);
        await AnswerAsync(context, await checks.FindPrimaryAsync(view, cancellationToken), cancellationToken);
    }

    private async Task IsPrimaryAsync(string instance, HttpContext context, CancellationToken cancellationToken) =>
        await AnswerAsync(
            context,
            await checks.IsPrimaryAsync(
                instance,
                context.Request.Query[Cluster],
                EngineSegment.Of(context),
                cancellationToken
            ),
            cancellationToken
        );

    private async Task IsReplicaAsync(string instance, HttpContext context, CancellationToken cancellationToken)
    {
        var maxLag = Numbers.Parse(
            MaxLag,
            context.Request.Query[MaxLag],
            options.ReasonableReplicationLagSeconds,
            0,
            MaxMaxLag
        );
        await AnswerAsync(
            context,
            await checks.IsReplicaAsync(
                instance,
                context.Request.Query[Cluster],
                EngineSegment.Of(context),
                maxLag,
                cancellationToken
            ),
            cancellationToken
        );
    }

    private static Task AnswerAsync(HttpContext context, RoleCheck check, CancellationToken cancellationToken)
    {
        context.Response.Headers.CacheControl = "no-store";
        if (check.IsCutOff)
        {
            return V2Problem.WriteAsync(
                context,
                ProblemKinds.Unavailable,
                "This manager reaches neither the shared store nor a writable primary. Query another manager."
            );
        }

        return check.Instance is { } key
            ? context.Response.WriteAsJsonAsync(new RoleView(key, key.ToString()), V2Json.Options, cancellationToken)
            : V2Problem.WriteAsync(context, ProblemKinds.NotInRole, check.Problem);
    }
}
