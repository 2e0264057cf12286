using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Shows and changes the desired state of a cluster.</summary>
internal sealed class DesiredStateEndpoints(
    FleetLookup lookup,
    DesiredChanges changes,
    TopologyReader reader,
    FleetStore store,
    Audit audit,
    Ham4DbOptions options
) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/clusters/{id}/desired", GetAsync)
            .Named(
                "GetDesiredState",
                "The desired state of a cluster, and the differences from it.",
                new() { Answer = typeof(DesiredStateView) }
            );
        group
            .MapPost("/clusters/{id}/desired", ChangeAsync)
            .Named(
                "ChangeDesiredState",
                "Changes the desired durability of a cluster, or accepts the cluster as it is.",
                new() { Answer = typeof(DesiredStateView), Body = typeof(DesiredStateBody) }
            );
    }

    private async Task<IResult> GetAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var record = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        return await ShowAsync(record.ClusterId, cancellationToken);
    }

    private async Task<IResult> ChangeAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var clusterId = (await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken)).ClusterId;
        var example = "{\"acknowledgers\":1,\"whenTooFew\":\"degrade\"}";
        var body = await V2Body.ReadAsync<DesiredStateBody>(context.Request, example, none: null, cancellationToken);
        var caller = context.Caller();
        var desired = await changes.ApplyAsync(
            clusterId,
            topology => Change(topology, body),
            caller,
            cancellationToken
        );
        await audit.WriteAsync("desired-state", clusterId, desired.Primary, caller, Describe(desired.Durability));
        return await ShowAsync(clusterId, cancellationToken);
    }

    private DesiredState Change(ClusterTopology topology, DesiredStateBody body)
    {
        if (
            body
            is { Acknowledgers: null, WhenTooFew: null, Adopt: not true }
                or { Acknowledgers: not null, Adopt: true }
        )
        {
            throw OperationException.Invalid("Give whenTooFew (block or degrade), and either acknowledgers or adopt.");
        }

        if (body.WhenTooFew is { } policy && !Enum.IsDefined(policy))
        {
            throw OperationException.Invalid("whenTooFew must be block or degrade.");
        }

        if (topology.Primary is not { } primary || (body.Adopt == true && !primary.IsLastCheckValid))
        {
            throw OperationException.Refused("The cluster has no reachable primary.");
        }

        var replicas = topology.ReplicasOf(primary.Key).Count(replica => replica.MayAcknowledge(primary));
        if (body.Acknowledgers < 0 || body.Acknowledgers > replicas)
        {
            throw OperationException.Invalid(
                $"acknowledgers must be from 0 to {replicas}, the number of direct replicas that may acknowledge."
            );
        }

        if (WhyNot(topology, primary.Snapshot, body) is { } reason)
        {
            throw OperationException.Refused(reason);
        }

        var desired = DesiredStateLearner.Change(topology, body.Acknowledgers, body.WhenTooFew);
        return body.Adopt == true ? DesiredStateLearner.Adopt(desired, topology) : desired;
    }

    private string? WhyNot(ClusterTopology topology, InstanceSnapshot primary, DesiredStateBody body)
    {
        // Under elections, degrading ends them, and the agents apply a new count.
        var isElected = topology.Primary is { IsUnderElections: true };
        var degrades = !isElected && body.WhenTooFew == ShortfallPolicy.Degrade;
        var changesCount = !isElected && body.Acknowledgers is { } count && count != primary.SemiSync.CountRequired();
        var isRequired = Policies.DataLossOf(options, topology) == DataLossPolicy.Require;
        return body switch
        {
            _ when (degrades || changesCount) && primary.Key.Engine == DatabaseEngine.OpenGauss =>
                "Ham4Db does not change the settings of openGauss.",
            { Acknowledgers: not null } when ObserveOnly.Explain(options, topology) is { } reason => reason,
            { Acknowledgers: > 0 } when !primary.SemiSync.IsAvailable =>
                $"{primary.Key} has no semi-synchronous plugin loaded.",
            { Acknowledgers: > 1 } when primary.Flavor == ServerFlavor.MariaDb =>
                "MariaDB waits for at most one replica.",
            _ when degrades && isRequired =>
                "DataLossPolicy is require, so the cluster cannot degrade to asynchronous replication.",
            _ => null,
        };
    }

    private async Task<IResult> ShowAsync(string clusterId, CancellationToken cancellationToken)
    {
        var topology = await reader.ReadAsync(clusterId, cancellationToken);
        var differences = Differences.Find(topology, Policies.ForRecovery(options, topology));
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        var everywhere = await store.GlobalSwitch.GetAsync(cancellationToken);
        if (state.AreRecoveriesDisabled || everywhere.AreRecoveriesDisabled)
        {
            differences = [.. differences.Select(LeaveToOperator)];
        }

        return TypedResults.Json(
            new DesiredStateView(clusterId, DesiredView.Of(topology.Desired), differences),
            V2Json.Options
        );
    }

    // An operator who has just released waiting commits would otherwise expect them to continue.
    private static Difference LeaveToOperator(Difference difference) =>
        difference.IsSafe() && !difference.IsRejoin()
            ? difference with
            {
                Obstacle =
                    $"Recoveries are disabled. To repair this now, run 'ham4db reconcile {difference.Instance}'.",
            }
            : difference;

    private static string Describe(DesiredDurability durability) =>
        $"Commits are to wait for {durability.Acknowledgers} replicas; with fewer, the policy is {durability.WhenTooFew.ToString().ToLowerInvariant()}.";
}
