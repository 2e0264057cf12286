using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>The only place that changes the primary of a <see cref="ClusterRoute"/>.</summary>
public sealed class RouteDecisions(FleetStore store, HookEvents hooks, Ham4DbOptions options, TimeProvider time)
{
    /// <summary>Records a promotion, unless a later epoch has decided already.</summary>
    /// <param name="ticket">The recovery.</param>
    /// <param name="plan">Its plan, whose candidate has been promoted.</param>
    /// <param name="onDecided">Gets the route before it is stored, because clients must not wait for the store.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task<ClusterRoute?> PromoteAsync(
        EpochTicket ticket,
        RecoveryPlan plan,
        Action<ClusterRoute> onDecided,
        CancellationToken cancellationToken
    )
    {
        return store.Routes.DecideAsync(ticket.ClusterId, DecideAsync, cancellationToken);

        async Task<ClusterRoute?> DecideAsync(ClusterRoute? route)
        {
            var candidate = plan.Candidate!.Value;
            if (route?.RecoveryUid == ticket.Uid && route.Primary == candidate)
            {
                return route;
            }

            if (route?.Epoch > ticket.Epoch)
            {
                var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);
                if (state.Epoch != ticket.Epoch)
                {
                    return route;
                }
            }

            var moved = Move(route, ticket.ClusterId, candidate, ticket.Epoch) with
            {
                RecoveryUid = ticket.Uid,
                IsPlanned = plan.Kind == RecoveryKind.PlannedTakeover,
            };
            var decided = await WithEventAsync(moved, plan.OldPrimary, cancellationToken);
            store.Routes.Anticipate(decided);
            onDecided(decided);
            return decided;
        }
    }

    /// <summary>Records a primary that probes found under an epoch, unless a recovery has begun since.</summary>
    public Task<ClusterRoute?> ObserveAsync(
        string clusterId,
        InstanceKey primary,
        long epoch,
        CancellationToken cancellationToken
    )
    {
        return store.Routes.DecideAsync(clusterId, DecideAsync, cancellationToken);

        async Task<ClusterRoute?> DecideAsync(ClusterRoute? route)
        {
            if (route?.Primary == primary)
            {
                return route;
            }

            // The state is read after the route, so a promotion from here on makes the write fail.
            var state = await store.States.GetAsync(clusterId, cancellationToken);
            var isCurrent = state.HoldsElections() ? state.Term!.Key == primary : state.ActiveRecovery is null;
            return state.Epoch == epoch && isCurrent
                ? await WithEventAsync(Move(route, clusterId, primary, epoch), route?.Primary, cancellationToken)
                : route;
        }
    }

    private static ClusterRoute Move(ClusterRoute? route, string clusterId, InstanceKey primary, long epoch) =>
        (route ?? new ClusterRoute(clusterId, primary)) with
        {
            Primary = primary,
            Epoch = epoch,
            Revision = (route?.Revision ?? 0) + 1,
            RecoveryUid = "",
            IsPlanned = false,
            Hold = null,
        };

    private async Task<ClusterRoute> WithEventAsync(
        ClusterRoute route,
        InstanceKey? previous,
        CancellationToken cancellationToken
    )
    {
        var cluster =
            options.Webhooks.Count == 0 ? null : await store.Clusters.FindAsync(route.ClusterId, cancellationToken);
        if (cluster is null || ObserveOnly.Applies(options, cluster.Name, cluster.Alias))
        {
            return route;
        }

        // As in a recovery's events, the cluster has the name that it had before the change.
        var name = previous?.ToString() ?? cluster.Name;
        var alias = cluster.Alias == cluster.Name ? name : cluster.Alias;
        if (!hooks.AreWanted(HookPoint.PrimaryChanged, name, alias))
        {
            return route;
        }

        var fields = new HookFields
        {
            ClusterId = route.ClusterId,
            FailureCluster = name,
            FailureClusterAlias = alias,
            FailureClusterDomain = cluster.Domain,
            FailedHost = previous?.Host ?? "",
            FailedPort = previous?.Port ?? 0,
            SuccessorHost = route.Primary.Host,
            SuccessorPort = route.Primary.Port,
            RecoveryUID = route.RecoveryUid,
            IsMaster = true,
            IsSuccessful = true,
            Actor = RecoveryRequest.AutomaticActor,
            OrchestratorHost = Environment.MachineName,
        };
        var now = time.GetUtcNow();
        var id = $"{HookPoint.PrimaryChanged}-{route.ClusterId}-{now.UtcTicks}";
        return route with { Outbox = [.. route.Outbox, new HookEvent(id, HookPoint.PrimaryChanged, now, fields)] };
    }
}
