using Ham4Db.Core.Planning;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>Tells routers, key-value stores and webhooks of a primary at once. The timer repeats whatever fails.</summary>
public sealed class PrimaryAnnouncer(
    FleetStore store,
    BackgroundTasks background,
    RouteDecisions decisions,
    RouterUpdater routers,
    PrimaryEndpointUpdater keys,
    PrimaryPublication publication,
    WebhookQueue queue,
    WebhookDispatcher webhooks,
    TimeProvider time,
    ILogger<PrimaryAnnouncer> logger
)
{
    private static readonly TimeSpan AddressWait = TimeSpan.FromMilliseconds(100);

    /// <summary>Records a promotion and starts announcing it. The recovery waits for nothing but the store.</summary>
    public async Task PromotedAsync(EpochTicket ticket, RecoveryPlan plan, CancellationToken cancellationToken)
    {
        var deciding = DecideAsync();
        await Task.WhenAll(deciding, RecordPrimaryAsync(store, plan, cancellationToken));
        var route = await deciding;
        background.Track(
            Task.Run(() => TryAsync(ticket.ClusterId, () => AnnounceAsync(route)), CancellationToken.None)
        );

        async Task<ClusterRoute> DecideAsync()
        {
            var isPointed = false;
            var decided = (await decisions.PromoteAsync(ticket, plan, Point, cancellationToken))!;
            if (!isPointed)
            {
                Point(decided);
            }
            return decided;

            void Point(ClusterRoute route)
            {
                isPointed = true;
                background.Track(routers.UpdateAllAsync(route, proven: plan.Candidate));
            }
        }
    }

    /// <summary>Records and announces a primary that probes found.</summary>
    /// <returns>Whether everything is stored; if not, the caller tries again.</returns>
    public Task<bool> ObservedAsync(string clusterId, InstanceKey primary, long epoch) =>
        TryAsync(clusterId, async () =>
        {
            var route = await decisions.ObserveAsync(clusterId, primary, epoch, CancellationToken.None);
            if (route?.Primary != primary)
            {
                return false;
            }

            background.Track(routers.UpdateAllAsync(route, proven: null));
            return await AnnounceAsync(route);
        });

    private async Task<bool> AnnounceAsync(ClusterRoute route)
    {
        await Task.WhenAll(QueueEventsAsync(route), PublishKeysAsync(route.ClusterId));
        return true;
    }

    private async Task QueueEventsAsync(ClusterRoute route)
    {
        if (route.Outbox.Count == 0)
        {
            return;
        }

        foreach (var hook in route.Outbox)
        {
            await queue.QueueAsync(hook, CancellationToken.None);
        }

        var queued = route.Outbox.Select(hook => hook.Id);
        await store.Routes.UpdateAsync(
            route.ClusterId,
            now => now with { Outbox = [.. now.Outbox.ExceptBy(queued, hook => hook.Id)] },
            CancellationToken.None
        );
        await webhooks.TickAsync(CancellationToken.None);
    }

    private async Task PublishKeysAsync(string clusterId)
    {
        var cluster = await store.Clusters.FindAsync(clusterId, CancellationToken.None);
        if (cluster is null)
        {
            return;
        }

        // The keys should carry the primary's IP addresses, but a slow name server must not delay them.
        var updating = keys.PublishAsync(cluster, known: null, seen: null, CancellationToken.None);
        await updating.EndsWithinAsync(AddressWait, time);
        background.Track(publication.PublishKeysAsync(clusterId));
        await updating;
    }

    private async Task<bool> TryAsync(string clusterId, Func<Task<bool>> work)
    {
        try
        {
            return await work();
        }
        catch (ObjectDisposedException)
        {
            // The service is stopping. Its next start continues from the store.
            return false;
        }
        catch (Exception exception)
        {
            RoutingLog.Failed(logger, exception, clusterId);
            return false;
        }
    }

    /// <summary>Tells readers of the store at once who the primary is; the prober's next look confirms it.</summary>
    internal static async Task RecordPrimaryAsync(
        FleetStore store,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        if (
            plan.Candidate is { } candidate
            && await store.Clusters.FindAsync(plan.ClusterId, cancellationToken) is { } cluster
        )
        {
            var alias = cluster.Alias == cluster.Name ? candidate.ToString() : cluster.Alias;
            await store.Clusters.SaveAsync(
                cluster with
                {
                    Primary = candidate,
                    Name = candidate.ToString(),
                    Alias = alias,
                },
                cancellationToken
            );
            await store.PrimaryEndpoints.PointAtAsync(plan.ClusterId, candidate, cancellationToken);
        }
    }
}
