using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Recoveries that a person asks for.</summary>
internal sealed class RecoverEndpoints(
    Recoveries recoveries,
    SiteChanges sites,
    OperationAnswers answers,
    FleetReader reader,
    TopologyReader topologies,
    FleetLookup lookup,
    SwitchoverPreflight preflight
) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group
            .MapPost("/clusters/{id}/recover", RecoverAsync)
            .Named(
                "Recover",
                "Recovers a failed instance now, even if automatic recovery is blocked.",
                EndpointDoc.Starting<RecoveryPlanView>(typeof(RecoverBody), isOptional: true)
            );
        group
            .MapPost("/clusters/{id}/takeover", SwitchOverAsync)
            .Named(
                "TakeOver",
                "Starts a switchover: a healthy primary is replaced by a replica.",
                EndpointDoc.Starting<RecoveryPlanView>(typeof(TakeoverBody), isOptional: true)
            );
        group
            .MapPost("/clusters/{id}/force-failover", ForceAsync)
            .Named(
                "ForceFailover",
                "Forces a failover; the primary may still be running and is fenced first.",
                EndpointDoc.Starting<RecoveryPlanView>(typeof(ForceFailoverBody), isOptional: true)
            );
        group
            .MapPost("/clusters/{id}/switch-site", SwitchSiteAsync)
            .Named(
                "SwitchSite",
                "Moves the primary to a standby site without loss. The old site becomes a standby site.",
                EndpointDoc.Starting<RecoveryPlanView>(typeof(SiteBody))
            );
        group
            .MapPost("/clusters/{id}/promote-site", PromoteSiteAsync)
            .Named(
                "PromoteSite",
                "Promotes a standby site after the loss of the active one. A dry run states what is lost.",
                EndpointDoc.Starting<RecoveryPlanView>(typeof(SiteBody))
            );
    }

    public async Task<IResult> SwitchSiteAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadAsync<SiteBody>(context.Request, SiteBody.Example, none: null, cancellationToken);
        var cluster = await ClusterAsync(id, context, cancellationToken);
        var budget = SwitchoverBudget.Parse($"{body.BudgetMilliseconds}");
        return await StartAsync(
            cluster,
            (view, wanted) =>
                preflight.PlanAsync(view.Topology, SwitchoverChoice.Of(wanted.Recovery!), cancellationToken),
            sites.SwitchAsync(cluster, body.Site, budget, context.Caller(), cancellationToken),
            context,
            cancellationToken
        );
    }

    public async Task<IResult> PromoteSiteAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadAsync<SiteBody>(context.Request, SiteBody.Example, none: null, cancellationToken);
        var cluster = await ClusterAsync(id, context, cancellationToken);
        if (!body.Confirm && !DryRun.IsAsked(context.Request))
        {
            throw OperationException.Refused(
                "The promotion of a site loses commits. Read its plan with a dry run, then confirm it."
            );
        }

        return await StartAsync(
            cluster,
            (view, wanted) => PreviewAsync(view, wanted.Recovery!, cancellationToken),
            sites.PromoteAsync(cluster, body.Site, context.Caller(), cancellationToken),
            context,
            cancellationToken
        );
    }

    public async Task<IResult> RecoverAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadAsync(
            context.Request,
            "{\"instance\":\"host:port\",\"candidate\":\"host:port\"}",
            new RecoverBody(null, null),
            cancellationToken
        );
        var cluster = await ClusterAsync(id, context, cancellationToken);
        var failed = await KeyAsync(body.Instance, context, cancellationToken)
            ?? cluster.Primary
            ?? throw OperationException.Refused($"Cluster {cluster.Name} has no known primary; name an instance.");
        var candidate = await KeyAsync(body.Candidate, context, cancellationToken);
        if ((await lookup.EnsureKnownAsync(failed, cancellationToken)).ClusterId != cluster.ClusterId)
        {
            throw OperationException.Refused($"{failed} is not an instance of cluster {cluster.Name}.");
        }
        return await StartAsync(
            cluster,
            (view, wanted) => PreviewAsync(view, wanted.Recovery!, cancellationToken),
            recoveries.RecoverAsync(failed, candidate, context.Caller(), cancellationToken, body.AcceptLoss),
            context,
            cancellationToken
        );
    }

    public async Task<IResult> SwitchOverAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadAsync(
            context.Request,
            "{\"to\":\"host:port\"} or {\"auto\":true}",
            new TakeoverBody(null, Auto: false),
            cancellationToken
        );
        var cluster = await ClusterAsync(id, context, cancellationToken);
        var to = await KeyAsync(body.To, context, cancellationToken);
        var budget = SwitchoverBudget.Parse($"{body.BudgetMilliseconds}");
        return await StartAsync(
            cluster,
            (view, wanted) =>
                preflight.PlanAsync(view.Topology, SwitchoverChoice.Of(wanted.Recovery!), cancellationToken),
            recoveries.SwitchOverAsync(cluster, to, body.Auto, budget, context.Caller(), cancellationToken),
            context,
            cancellationToken
        );
    }

    public async Task<IResult> ForceAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadAsync(
            context.Request,
            "{\"candidate\":\"host:port\"}",
            new ForceFailoverBody(null),
            cancellationToken
        );
        var cluster = await ClusterAsync(id, context, cancellationToken);
        var candidate = await KeyAsync(body.Candidate, context, cancellationToken);
        return await StartAsync(
            cluster,
            (view, wanted) => PreviewAsync(view, wanted.Recovery!, cancellationToken),
            recoveries.ForceAsync(cluster, candidate, context.Caller(), cancellationToken, body.AcceptLoss),
            context,
            cancellationToken
        );
    }

    // The stored row of a replica that has received nothing for long is old, and so would not show what it lacks.
    private async Task<RecoveryPlan> PreviewAsync(
        ClusterView view,
        RecoveryRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request.Kind != RecoveryKind.DeadPrimary)
        {
            return RecoveryPreview.Of(view, request);
        }

        var topology = await topologies.ProbeAsync(
            request.ClusterId,
            ProbeTimeouts.Patient,
            request.Primary,
            cancellationToken
        );
        return RecoveryPreview.Of(
            new(view.Record, topology, view.State, view.Heartbeat, view.Options, view.Now),
            request
        );
    }

    private async Task<IResult> StartAsync(
        ClusterRecord cluster,
        Func<ClusterView, AcceptedOperation, Task<RecoveryPlan>> plan,
        Task<AcceptedOperation> wanted,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var accepted = await wanted;
        if (DryRun.IsAsked(context.Request))
        {
            var view = await reader.ReadAsync(cluster, cancellationToken);
            return TypedResults.Json(RecoveryPlanView.Of(await plan(view, accepted)), V2Json.Options);
        }
        var started = await recoveries.StartAsync(
            accepted,
            IdempotencyKey.UidOf(context),
            context.Caller(),
            cancellationToken
        );
        return await answers.StartedAsync(context, started.Uid, WaitChoice.None, cancellationToken);
    }

    private Task<ClusterRecord> ClusterAsync(string id, HttpContext context, CancellationToken cancellationToken) =>
        lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);

    private async Task<InstanceKey?> KeyAsync(
        string? address,
        HttpContext context,
        CancellationToken cancellationToken
    ) =>
        string.IsNullOrEmpty(address)
            ? null
            : await lookup.FigureAsync(address, EngineSegment.Of(context), cancellationToken);
}
