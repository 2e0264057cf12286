using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Lets an operator declare that a demoted server is the primary again.</summary>
internal sealed class AcceptPrimaryEndpoints(
    FleetStore store,
    FleetLookup lookup,
    TopologyReader reader,
    WriteFence fence,
    EngineRegistry engines,
    Audit audit
) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group) =>
        group
            .MapPost("/instances/{instance}/accept-primary", AcceptAsync)
            .Named(
                "AcceptPrimary",
                "Ends the demotion of a former primary, and demotes the server that replaced it. dryRun only checks.",
                new() { Answer = typeof(AcceptedPrimaryView), Query = [DryRun.Query] }
            );

    private async Task<IResult> AcceptAsync(string instance, HttpContext context, CancellationToken cancellationToken)
    {
        var known = await V2Scope.InstanceAsync(lookup, instance, context, cancellationToken);
        var key = known.Key;
        var state = known.Cluster.State;
        var clusterId = known.Cluster.Record.ClusterId;
        if (state.Demoted.All(d => d.Key != key))
        {
            throw OperationException.Refused($"{key} is not a demoted primary, so there is nothing to accept.");
        }

        var topology = await reader.ProbeAsync(clusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
        EnsureOnlyWriter(topology, key);
        var accept = AcceptPrimary.Of(topology, key, state.Epoch);
        var view = new AcceptedPrimaryView(
            key,
            accept.Displaced,
            topology.Members[key].Snapshot.IsReadOnly,
            IsAccepted: false
        );
        if (DryRun.IsAsked(context.Request))
        {
            return TypedResults.Json(view, V2Json.Options);
        }

        await fence.WithdrawAsync(key, cancellationToken);
        var caller = context.Caller();
        var isAccepted = await CallClusterEntity.CallAsync<bool>(
            store,
            caller.Client,
            clusterId,
            ClusterOperations.AcceptPrimary,
            accept,
            cancellationToken
        );
        if (!isAccepted)
        {
            throw OperationException.Refused(
                $"{key} was not accepted, because a recovery or an operation is running or has just run. Try again."
            );
        }

        var uid = state.Demoted.First(d => d.Key == key).RecoveryUid;
        await Task.WhenAll(
            accept.Displaced.Select(displaced =>
                RestartFence.EnsureAsync(engines, topology.Members[displaced].Snapshot, uid, accept.Epoch + 1)
            )
        );
        await audit.WriteAsync("accept-primary", clusterId, key, caller, $"{key} is accepted as the primary.");
        return TypedResults.Json(view with { IsAccepted = true }, V2Json.Options);
    }

    private static void EnsureOnlyWriter(ClusterTopology topology, InstanceKey key)
    {
        var member = topology.Members[key];
        if (!member.IsLastCheckValid)
        {
            throw OperationException.Refused($"{key} cannot be reached: {member.LastCheckError}");
        }

        if (member.Snapshot.IsReplica)
        {
            throw OperationException.Refused($"{key} is a replica. Use 'ham4db switchover' to make it the primary.");
        }

        var silent = topology.Members.Values.FirstOrDefault(m =>
            m
                is {
                    IsDemoted: false,
                    HasDeparted: false,
                    IsLastCheckValid: false,
                    RefusesConnections: false,
                    Snapshot.IsReplica: false
                }
            // A restored primary accepts no writes, but a replica may have its commits.
            && (!m.IsReverted || topology.LocalReplicasOf(m.Key).Count > 0)
        );
        if (silent is not null)
        {
            throw OperationException.Refused(
                $"{silent.Key} does not respond and may still accept writes. If it is down permanently, run 'ham4db forget {silent.Key}' first."
            );
        }

        var writer = topology.Members.Values.FirstOrDefault(m =>
            m.Key != key && !m.Snapshot.IsReplica && topology.IsRival(m)
        );
        if (writer is not null)
        {
            throw OperationException.Refused(
                $"{writer.Key} accepts writes as a primary. Run 'ham4db set-read-only {writer.Key}' first."
            );
        }
    }
}
