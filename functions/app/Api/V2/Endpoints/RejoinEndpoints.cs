using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Has a former primary set back that does not rejoin by itself, because something would be discarded.</summary>
internal sealed class RejoinEndpoints(
    FleetStore store,
    FleetLookup lookup,
    EngineRegistry engines,
    AgentDirectory agents,
    Audit audit
) : IEndpointGroup
{
    private const string Force = "force";

    public void Map(RouteGroupBuilder group) =>
        group
            .MapPost("/instances/{instance}/rejoin", RejoinAsync)
            .Named(
                "Rejoin",
                "Rejoins a former primary as a standby and discards transactions that only it has. dryRun lists them. force=true proceeds even if they cannot be saved.",
                new()
                {
                    Answer = typeof(RejoinView),
                    Status = 202,
                    Query = [DryRun.Query, Force],
                }
            );

    private async Task<IResult> RejoinAsync(string instance, HttpContext context, CancellationToken cancellationToken)
    {
        var known = await V2Scope.InstanceAsync(lookup, instance, context, cancellationToken);
        var key = known.Key;
        if (known.Cluster.State.Demoted.FirstOrDefault(d => d.Matches(known.Member.Snapshot)) is not { } demoted)
        {
            throw OperationException.Refused($"{key} is not a former primary waiting to rejoin.");
        }
        var setBack = engines.For(key).SetBack;
        if (setBack is null && !demoted.AwaitsDecision)
        {
            throw OperationException.Refused(
                $"{key} rejoins automatically unless it has errant transactions. List them with 'ham4db errant {key}', and repair the server with 'ham4db rebuild {key}'."
            );
        }
        await agents.RefreshAsync(cancellationToken);
        if (setBack?.WhyNot(demoted.Key) is { } reason)
        {
            throw OperationException.Refused(reason);
        }
        var view = new RejoinView(
            key,
            known.Cluster.Topology.Primary?.Key,
            demoted.ErrantGtidSet,
            demoted.Problem,
            IsAccepted: false
        );
        if (DryRun.IsAsked(context.Request))
        {
            return TypedResults.Json(view, V2Json.Options);
        }
        var isForced = string.Equals(context.Request.Query[Force], "true", StringComparison.OrdinalIgnoreCase);
        var approval = new ApproveRejoin(demoted.Key, IdempotencyKey.UidOf(context), isForced);
        var clusterId = known.Cluster.Record.ClusterId;
        if (
            !await CallClusterEntity.CallAsync<bool>(
                store,
                context.Caller().Client,
                clusterId,
                ClusterOperations.ApproveRejoin,
                approval,
                cancellationToken
            )
        )
        {
            throw OperationException.Refused($"{key} has rejoined meanwhile.");
        }
        await audit.WriteAsync(
            "approve-rejoin",
            clusterId,
            key,
            context.Caller(),
            $"{key} will be rewound or rebuilt, discarding its unreplicated transactions: {demoted.ErrantGtidSet ?? "not known"}."
                + (isForced ? " The rejoin is forced." : "")
        );
        return TypedResults.Json(
            view with
            {
                IsAccepted = true,
            },
            V2Json.Options,
            statusCode: StatusCodes.Status202Accepted
        );
    }
}
