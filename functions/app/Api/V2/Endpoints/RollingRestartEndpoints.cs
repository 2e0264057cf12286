using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Starts, shows and cancels the rolling restart of a cluster.</summary>
internal sealed class RollingRestartEndpoints(
    FleetLookup lookup,
    FleetStore store,
    RestartChecks checks,
    HostUpdates updates,
    RestartRequests requests,
    WorkRunner<RollingRestart> runner,
    Audit audit
) : IEndpointGroup
{
    private const string Route = "/clusters/{id}/rolling-restart";
    private const string Update = "update";
    private const string Reboot = "reboot";

    public void Map(RouteGroupBuilder group)
    {
        group.MapGet(Route, GetAsync).Named("GetRollingRestart", "The latest rolling restart of a cluster.");
        group
            .MapPost(Route, StartAsync)
            .Named(
                "StartRollingRestart",
                "Restarts every server, the primary last, or returns the restart that is running. dryRun only plans.",
                new() { Query = [DryRun.Query, Update, Reboot] }
            );
        group
            .MapPost(Route + "/cancel", CancelAsync)
            .Named("CancelRollingRestart", "Ends a rolling restart before the next server.");
    }

    private static JsonHttpResult<RollingRestartView> Show(RollingRestart restart) =>
        TypedResults.Json(RollingRestartView.Of(restart), V2Json.Options);

    private async Task<JsonHttpResult<RollingRestartView>> GetAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var restart = await store.Restarts.FindAsync(cluster.ClusterId, cancellationToken);

        return Show(restart ?? throw OperationException.NotFound("The cluster has had no rolling restart."));
    }

    private async Task<JsonHttpResult<RollingRestartView>> StartAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var isDryRun = DryRun.IsAsked(context.Request);
        var reboots = QueryFlag.IsSet(context.Request, Reboot);
        var isUpdate = QueryFlag.IsSet(context.Request, Update) || reboots;
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var latest = await store.Restarts.FindAsync(cluster.ClusterId, cancellationToken);
        if (latest is { State: RestartState.Running })
        {
            return !isUpdate || latest.Steps.Any(step => step.Updates && (step.Reboots || !reboots))
                ? Show(latest)
                : throw new OperationException(
                    OperationError.Conflict,
                    "Another kind of rolling restart is running. Wait for its end, or cancel it."
                );
        }

        var caller = context.Caller();
        var plan = await checks.PlanAsync(cluster.ClusterId, caller.Actor, cancellationToken);
        plan = isUpdate ? await updates.AddAsync(plan, reboots, cancellationToken) : plan;
        if (isDryRun)
        {
            return Show(plan);
        }

        var restart = await requests.StartAsync(plan, caller.Client, cancellationToken);
        if (restart.Uid == plan.Uid)
        {
            await audit.WriteAsync(
                RestartDriver.AuditKind,
                plan.ClusterId,
                plan.Primary,
                caller,
                isUpdate
                    ? "A rolling restart with the hosts' updates was requested."
                    : "A rolling restart was requested."
            );
        }

        return Show(restart);
    }

    private async Task<JsonHttpResult<RollingRestartView>> CancelAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var restart = await runner.CancelAsync(cluster.ClusterId, context.Caller().Actor, cancellationToken)
            ?? throw OperationException.Refused("No rolling restart is running.");
        await audit.WriteAsync(
            RestartDriver.AuditKind,
            restart.ClusterId,
            restart.Primary,
            context.Caller(),
            "The rolling restart ends before the next server."
        );
        return Show(restart);
    }
}
