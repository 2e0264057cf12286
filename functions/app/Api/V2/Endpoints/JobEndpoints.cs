using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Starts drills, and schedules, lists and cancels drills, switchovers and rolling restarts.</summary>
internal sealed class JobEndpoints(
    FleetLookup lookup,
    FleetStore store,
    DrillSteps drills,
    WorkRunner<Job> runner,
    Audit audit,
    TimeProvider time
) : IEndpointGroup
{
    private const string Route = "/clusters/{id}/jobs";
    private const string Example = "{\"kind\":\"switchover\",\"at\":\"2030-01-31T03:00:00Z\"}";

    private static readonly TimeSpan ClockError = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Horizon = TimeSpan.FromDays(366);

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet(Route, ListAsync)
            .Named("ListJobs", "The drills and scheduled work of a cluster, the latest first.");
        group
            .MapPost(Route, AddAsync)
            .Named(
                "AddJob",
                "Runs a drill, a switchover or a rolling restart, now or at a given time. dryRun only checks.",
                new() { Body = typeof(JobBody), Query = [DryRun.Query] }
            );
        group.MapPost(Route + "/{uid}/cancel", CancelAsync).Named("CancelJob", "Cancels a job that has not begun.");
    }

    private static JsonHttpResult<JobView> Show(Job job) => TypedResults.Json(JobView.Of(job), V2Json.Options);

    private static string? FindProblem(JobBody body, DateTimeOffset now) =>
        body switch
        {
            _ when body.Kind is not { } kind || !Enum.IsDefined(kind) =>
                "kind must be drill, switchover or rollingRestart.",
            { Fault: { } fault } when !Enum.IsDefined(fault) => "fault must be kill or isolate.",
            { Kind: not JobKind.Drill } and ({ Fault: not null } or { SwitchBack: true }) =>
                "fault and switchBack apply only to a drill.",
            { Kind: not JobKind.Switchover, To: not null } => "to applies only to a switchover.",
            { At: { } at } when at < now - ClockError => $"{at:u} is in the past; it is {now:u}.",
            { At: { } at } when at > now + Horizon => $"{at:u} is more than a year away.",
            _ => null,
        };

    private async Task<JsonHttpResult<List<JobView>>> ListAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var jobs = await store.ListJobsAsync(cluster.ClusterId, cancellationToken);
        return TypedResults.Json(jobs.ConvertAll(JobView.Of), V2Json.Options);
    }

    private async Task<JsonHttpResult<JobView>> AddAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var body = await V2Body.ReadAsync<JobBody>(context.Request, Example, none: null, cancellationToken);
        var now = time.GetUtcNow();
        if (FindProblem(body, now) is { } problem)
        {
            throw OperationException.Invalid(problem);
        }

        var caller = context.Caller();
        var job = new Job
        {
            Uid = IdempotencyKey.UidOf(context),
            ClusterId = cluster.ClusterId,
            Kind = body.Kind!.Value,
            At = body.At?.ToUniversalTime() ?? now,
            Actor = caller.Actor,
            From = cluster.Primary,
            To = await FindMemberAsync(cluster.ClusterId, body.To, context, cancellationToken),
            Fault = body.Fault,
            SwitchesBack = body.SwitchBack,
        };
        if (job.Kind == JobKind.Drill)
        {
            await drills.EnsureReadyAsync(job, cancellationToken);
        }

        if (DryRun.IsAsked(context.Request))
        {
            return Show(job);
        }

        if (job.Kind == JobKind.Drill && !body.Confirm)
        {
            throw OperationException.Refused("A drill causes a real outage, so it has to be confirmed.");
        }

        var stored = await store.Jobs.ChangeAsync(job.Uid, known => known ?? job, cancellationToken);
        await audit.WriteAsync(
            "job",
            job.ClusterId,
            cluster.Primary,
            caller,
            $"Job {job.Uid} ({job.Kind}) is scheduled for {job.At:u}."
        );
        await runner.ClaimAsync(stored!, caller.Client, CancellationToken.None);
        return Show(stored!);
    }

    private async Task<JsonHttpResult<JobView>> CancelAsync(
        string id,
        string uid,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        if ((await store.Jobs.FindAsync(uid, cancellationToken))?.ClusterId != cluster.ClusterId)
        {
            throw OperationException.NotFound($"The cluster has no job {uid}.");
        }

        var job = await runner.CancelAsync(uid, context.Caller().Actor, cancellationToken)
            ?? throw OperationException.Refused($"Job {uid} has begun or ended, so it cannot be canceled.");
        await audit.WriteAsync(
            "job",
            job.ClusterId,
            instance: null,
            context.Caller(),
            $"Job {uid} ({job.Kind}) was canceled."
        );
        return Show(job);
    }

    private async Task<InstanceKey?> FindMemberAsync(
        string clusterId,
        string? address,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        if (address is null)
        {
            return null;
        }

        var key = await lookup.FigureAsync(address, EngineSegment.Of(context), cancellationToken);
        return (await lookup.EnsureKnownAsync(key, cancellationToken)).ClusterId == clusterId
            ? key
            : throw OperationException.NotFound($"{key} is not a member of this cluster.");
    }
}
