using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Hands a cluster over to an operator, and takes it back.</summary>
internal sealed class PauseEndpoints(
    FleetLookup lookup,
    ClusterPauses pauses,
    ResumePlanner planner,
    ResumeFromSource resumption,
    Enrollment enrollment,
    WorkRunner<ManagedCluster> runner,
    Ham4DbOptions options,
    TimeProvider time
) : IEndpointGroup
{
    private const int LongestReason = 200;

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapPost("/clusters/{id}/pause", PauseAsync)
            .Named(
                "PauseCluster",
                "Lets Ham4Db change nothing in a cluster until it is resumed.",
                new() { Body = typeof(PauseBody), IsBodyOptional = true }
            );
        group
            .MapPost("/clusters/{id}/resume", ResumeAsync)
            .Named(
                "ResumeCluster",
                "Ends a pause if nothing has diverged. dryRun only compares the servers.",
                new()
                {
                    Body = typeof(ResumeBody),
                    IsBodyOptional = true,
                    Query = [DryRun.Query],
                }
            );
        group
            .MapPost("/setups/{name}/resume", ResumeFromAsync)
            .Named(
                "ResumeClusterFrom",
                "Ends a pause with the data of one host, and starts the setup that copies it to the others. dryRun only plans.",
                new()
                {
                    Answer = typeof(SetupView),
                    Or = typeof(ResumePlanView),
                    Body = typeof(ResumeFromBody),
                    Query = [DryRun.Query],
                }
            );
    }

    private static ResumePlanView Show(ResumePlan plan) =>
        new(
            plan.Losses,
            [.. plan.FirstSteps, .. plan.Setup.Steps.Select(step => step.Description)],
            plan.Setup.Notes,
            plan.Setup.Refusals,
            NeedsConfirmation: plan.Pause is not null || plan.Dropped.Count > 0
        );

    private async Task<JsonHttpResult<PauseView>> PauseAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadAsync(
            context.Request,
            """{"reason":"restore"}""",
            new PauseBody(),
            cancellationToken
        );
        var reason = (body.Reason ?? "").Trim();
        if (reason.Length > LongestReason)
        {
            throw OperationException.Invalid($"The reason has more than {LongestReason} characters.");
        }

        var request = new PauseRequest(
            reason,
            Durations.Parse(body.Duration ?? "1h"),
            body.HoldApplications == true,
            body.Force == true
        );
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var (pause, missed) = await pauses.PauseAsync(cluster.ClusterId, request, context.Caller());
        return TypedResults.Json(new PauseView(pause.ToNotice(time.GetUtcNow()), [.. missed]), V2Json.Options);
    }

    private async Task<JsonHttpResult<ResumeView>> ResumeAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadAsync(context.Request, """{"force":false}""", new ResumeBody(), cancellationToken);
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var (isForced, isDryRun) = (body.Force == true, DryRun.IsAsked(context.Request));
        var (wasPaused, divergence) = await pauses.ResumeAsync(cluster.ClusterId, isForced, isDryRun, context.Caller());
        if (divergence.Count > 0 && !isForced && !isDryRun)
        {
            var advice = options.Stored.FindCluster(cluster.Alias) is null
                ? "Correct that, or add --force to let Ham4Db treat it as a failure."
                : $"To keep the data of one server and copy it to the others, run 'ham4db resume {cluster.Alias} --from HOST'. With --force, Ham4Db treats this as a failure instead, which can undo a restore.";
            throw OperationException.Refused($"The cluster stays paused.\n{string.Join('\n', divergence)}\n{advice}");
        }

        return TypedResults.Json(new ResumeView(wasPaused, divergence), V2Json.Options);
    }

    private async Task<IResult> ResumeFromAsync(string name, HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadAsync<ResumeFromBody>(
            context.Request,
            """{"from":"db1","confirm":true}""",
            none: null,
            cancellationToken
        );
        var settings = await enrollment.ReadAsync(cancellationToken);
        var source = settings.NameOf(Required.Text("from", body.From));
        var isDryRun = DryRun.IsAsked(context.Request);
        if (FindRunning(name, source, settings) is { } running)
        {
            return isDryRun
                ? TypedResults.Json(new ResumePlanView([], [], [], [], NeedsConfirmation: false), V2Json.Options)
                : await ContinueAsync(name, running, context.Caller());
        }

        var plan = await planner.PlanAsync(
            name,
            source,
            [.. (body.Without ?? []).Select(settings.NameOf)],
            body.PoweredOff == true,
            cancellationToken
        );
        var view = Show(plan);
        if (isDryRun)
        {
            return TypedResults.Json(view, V2Json.Options);
        }

        if (view.Refusals.Count > 0 || (view.NeedsConfirmation && body.Confirm != true))
        {
            throw OperationException.Refused(
                string.Join(
                    '\n',
                    view.Refusals.Count > 0 ? view.Refusals : [.. view.Losses, "Set confirm to accept that."]
                )
            );
        }

        return TypedResults.Json(SetupView.Of(name, await resumption.RunAsync(plan, context.Caller())), V2Json.Options);
    }

    // A pause that began after the copies is a new one, and its resumption replaces them.
    private SetupRun? FindRunning(string name, string source, StoredSettings settings) =>
        settings.FindCluster(name)?.Run is { State: SetupState.Running, Resumption: { } begun } run
        && begun.Source == source
        && (options.Pauses.Find(settings.ServersOf(name))?.At ?? begun.PausedAt) == begun.PausedAt
            ? run
            : null;

    private async Task<IResult> ContinueAsync(string name, SetupRun running, Caller caller)
    {
        await resumption.EndPauseAsync(name);
        await runner.ResumeOrphansAsync(caller.Client, CancellationToken.None);
        return TypedResults.Json(SetupView.Of(name, running), V2Json.Options);
    }
}
