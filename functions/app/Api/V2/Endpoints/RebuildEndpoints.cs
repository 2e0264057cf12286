using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Starts, lists and cancels rebuilds.</summary>
internal sealed class RebuildEndpoints(
    FleetLookup lookup,
    FleetStore store,
    EngineRegistry engines,
    RebuildPlanning planning,
    Audit audit,
    TimeProvider time
) : IEndpointGroup
{
    private const string Example = """{"instance":"db1:3306","mode":"rebuild","confirm":true}""";

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/clusters/{id}/rebuilds", ListAsync)
            .Named(
                "ListRebuilds",
                "The running and the latest rebuilds of a cluster, newest first.",
                new() { Answer = typeof(IReadOnlyList<RebuildRecordView>) }
            );
        group
            .MapPost("/clusters/{id}/rebuilds", StartAsync)
            .Named(
                "StartRebuild",
                "Rebuilds, adds or attaches a replica, or exports its lost transactions.",
                new()
                {
                    Answer = typeof(RebuildAnswer),
                    Body = typeof(RebuildBody),
                    Query = [DryRun.Query],
                }
            );
        group
            .MapPost("/clusters/{id}/rebuilds/{uid}/cancel", CancelAsync)
            .Named(
                "CancelRebuild",
                "Cancels a rebuild. A restart on the copy that has begun is finished first.",
                new() { Answer = typeof(IReadOnlyList<RebuildRecordView>) }
            );
    }

    private async Task<IResult> ListAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var state = await store.States.GetAsync(cluster.ClusterId, cancellationToken);
        return TypedResults.Json(state.Rebuilds.Select(RebuildRecordView.Of).ToList(), V2Json.Options);
    }

    private async Task<IResult> StartAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var request = await ReadAsync(cluster, context, cancellationToken);
        var (plan, rebuild) = await planning.PlanAsync(cluster.ClusterId, request, cancellationToken);
        if (DryRun.IsAsked(context.Request))
        {
            return TypedResults.Json(new RebuildAnswer(plan, Rebuild: null), V2Json.Options);
        }
        if (plan.Refusals.Count > 0)
        {
            throw OperationException.Refused(string.Join(' ', plan.Refusals));
        }
        if (plan.NeedsConfirmation && !request.IsConfirmed)
        {
            throw OperationException.Refused(
                $"{request.Instance} holds data. Confirm its replacement with --confirm, or with confirm in the request."
            );
        }
        var caller = context.Caller();
        rebuild = rebuild with { Uid = IdempotencyKey.UidOf(context), Actor = caller.Actor };
        var isOpen = await CallClusterEntity.CallAsync<bool>(
            store,
            caller.Client,
            cluster.ClusterId,
            ClusterOperations.OpenRebuild,
            rebuild,
            cancellationToken
        );
        if (!isOpen)
        {
            throw new OperationException(
                OperationError.Conflict,
                $"A recovery is running, or another rebuild uses {request.Instance}. Try again later."
            );
        }
        await audit.WriteAsync(
            "rebuild",
            cluster.ClusterId,
            request.Instance,
            caller,
            $"{request.Mode} {rebuild.Uid}: {string.Join(' ', plan.Steps)}"
        );
        var state = await store.States.GetAsync(cluster.ClusterId, cancellationToken);
        var started = new RebuildId(cluster.ClusterId, rebuild.Uid, state.Generation);
        await DurableStart.TryAsync(
            caller.Client,
            DurableNames.RebuildInstance,
            started,
            RebuildInstance.InstanceId(started),
            cancellationToken
        );
        return TypedResults.Json(new RebuildAnswer(plan, RebuildRecordView.Of(rebuild)), V2Json.Options);
    }

    private async Task<IResult> CancelAsync(
        string id,
        string uid,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var caller = context.Caller();
        var cancel = new CancelOperation(uid, new OperationCancel(caller.Actor, time.GetUtcNow()));
        var isCanceled = await CallClusterEntity.CallAsync<bool>(
            store,
            caller.Client,
            cluster.ClusterId,
            ClusterOperations.CancelRebuild,
            cancel,
            cancellationToken
        );
        return isCanceled
            ? await ListAsync(id, context, cancellationToken)
            : throw OperationException.NotFound($"No rebuild {uid} is running in this cluster.");
    }

    private async Task<RebuildRequest> ReadAsync(
        ClusterRecord cluster,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadAsync<RebuildBody>(context.Request, Example, none: null, cancellationToken);
        var mode = body.Mode ?? RebuildMode.Rebuild;
        if (!Enum.IsDefined(mode))
        {
            throw OperationException.Invalid("mode must be rebuild, add, attach or export.");
        }
        var engine = cluster.Primary?.Engine ?? throw OperationException.Refused("The cluster has no primary.");
        var key = await ParseAsync(body.Instance, engine, cancellationToken);
        var isMember = (await store.Directory.GetAsync(cancellationToken)).Find(key)?.ClusterId == cluster.ClusterId;
        var mayChangeAll = context.Features.Get<Authentication>()?.Identity?.RoleEverywhere >= AccessRole.Operator;
        if (!isMember && !mayChangeAll)
        {
            throw OperationException.Refused("Adding a server needs the operator role on all clusters.");
        }
        InstanceKey? donor = body.Donor is null ? null : await ParseAsync(body.Donor, engine, cancellationToken);
        var request = new RebuildRequest(key, mode, donor, body.Confirm == true, body.FromBackup == true);
        return request.FromBackup && (donor is not null || !request.Copies())
            ? throw OperationException.Invalid(
                "A restore from a backup takes no donor, and cannot be combined with attach or export."
            )
            : request;
    }

    // Part of a host name is not accepted here: db1 must never select db10.
    private Task<InstanceKey> ParseAsync(string? address, DatabaseEngine engine, CancellationToken cancellationToken) =>
        InstanceKey.TryParse(address, engine, engines.For(engine).DefaultPort, out var key)
            ? lookup.ExactAsync(key.Host, $"{key.Port}", engine, cancellationToken)
            : throw OperationException.Invalid(
                $"'{Ham4Db.Agents.AgentFailures.Clean(address ?? "")}' is not an address; use host:port."
            );
}
