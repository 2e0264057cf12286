using System.Collections.Concurrent;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>
/// Holds a cluster's routers during a switchover. The hold is stored before any router hears of it, so that any manager
/// can release it. A promotion ends it by changing the route.
/// </summary>
public sealed class RouterHolds(
    FleetStore store,
    BackgroundTasks background,
    RouterUpdater updater,
    RecoveryTimeline timeline,
    Ham4DbOptions options,
    TimeProvider time,
    RouterList configured,
    ILogger<RouterHolds> logger
)
{
    private const string Step = "hold-router";
    private const double DrainShareOfBudget = 0.2;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    // Longer than a release through the store waits for the routers, so that the two never overlap.
    private static readonly TimeSpan StorePatience = ConnectTimeout + TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<string, List<Router>> _held = new(StringComparer.Ordinal);

    /// <summary>Holds the routers that answer, and gives their open transactions a share of the budget to end.</summary>
    /// <returns>How much of the budget was used.</returns>
    public async Task<TimeSpan> HoldAsync(EpochTicket ticket, TimeSpan budget, CancellationToken cancellationToken)
    {
        var route = Router.AreConfigured(options)
            ? await store.Routes.FindAsync(ticket.ClusterId, cancellationToken)
            : null;
        var routers = configured.All().FindAll(router => route?.Find(router.Id) is { HasFailed: false });
        if (route is null || routers.Count == 0)
        {
            return TimeSpan.Zero;
        }

        await EpochSession.EnsureInChargeAsync(store, ticket, cancellationToken);
        var held = await store.Routes.UpdateAsync(
            ticket.ClusterId,
            now =>
                now.Epoch > ticket.Epoch
                    ? now
                    : now with
                    {
                        Hold = budget,
                        Epoch = ticket.Epoch,
                        Revision = now.Revision + 1,
                        RecoveryUid = "",
                        IsPlanned = true,
                    },
            cancellationToken
        );
        if (held?.Epoch != ticket.Epoch)
        {
            return TimeSpan.Zero;
        }

        _held[ticket.Uid] = routers;

        // Clients still write while the connections are made, so a router that is down costs them nothing.
        var sessions = await Task.WhenAll(routers.Select(router => TryOpenAsync(router, ticket, route.Primary)));
        var started = time.GetTimestamp();
        var limit = budget * DrainShareOfBudget;
        var holds = routers
            .Zip(sessions)
            .Where(pair => pair.Second is not null)
            .Select(pair => HoldOneAsync(pair.First, pair.Second!, ticket, held, limit));
        await Task.WhenAny(Task.WhenAll(holds), Task.Delay(limit, time, cancellationToken));
        background.Observe(ExpireAsync(ticket, budget - time.GetElapsedTime(started)));
        return time.GetElapsedTime(started);
    }

    /// <summary>Ends the hold of this switchover, if it is still in force. It does not throw.</summary>
    /// <returns>A task that ends when the routers were told, or have had a second for it.</returns>
    public async Task ReleaseAsync(EpochTicket ticket)
    {
        var releasing = ReleaseAsync(ticket, route => route.Hold is not null && route.Epoch <= ticket.Epoch);
        if (_held.TryRemove(ticket.Uid, out var routers))
        {
            // Clients are waiting, so a store that is stalled or full does not keep the routers held.
            await releasing.EndsWithinAsync(StorePatience, time);
            if (releasing is not { IsCompleted: true, Result: true })
            {
                await Task.WhenAll(routers.Select(router => ReleaseDirectlyAsync(router, ticket.ClusterId)));
            }
        }

        await releasing;
    }

    private async Task ReleaseDirectlyAsync(Router router, string clusterId)
    {
        using var deadline = new CancellationTokenSource(ConnectTimeout, time);
        try
        {
            await using var session = await router.OpenAsync([], deadline.Token);
            await session.ReleaseAsync(deadline.Token);
        }
        catch (Exception exception)
        {
            RoutingLog.Failed(logger, exception, clusterId);
        }
    }

    /// <returns>False if the store did not take the release.</returns>
    private async Task<bool> ReleaseAsync(EpochTicket ticket, Func<ClusterRoute, bool> isDue)
    {
        try
        {
            var route = Router.AreConfigured(options)
                ? await store.Routes.FindAsync(ticket.ClusterId, CancellationToken.None)
                : null;
            if (route is null || !isDue(route))
            {
                return true;
            }

            await store.Routes.UpdateAsync(
                ticket.ClusterId,
                now => isDue(now) ? now with { Hold = null, Revision = now.Revision + 1 } : now,
                CancellationToken.None
            );
            await updater.UpdateAllAsync(route, proven: null).EndsWithinAsync(ConnectTimeout, time);
            return true;
        }
        catch (Exception exception)
        {
            RoutingLog.Failed(logger, exception, ticket.ClusterId);
            return false;
        }
    }

    // A promotion cannot be withdrawn and may exceed the budget. The hold may not.
    private async Task ExpireAsync(EpochTicket ticket, TimeSpan left)
    {
        await Task.Delay(left > TimeSpan.Zero ? left : TimeSpan.Zero, time);
        await ReleaseAsync(ticket);
    }

    private async Task<IRouterSession?> TryOpenAsync(Router router, EpochTicket ticket, InstanceKey primary)
    {
        using var deadline = new CancellationTokenSource(ConnectTimeout, time);
        var started = time.GetUtcNow();
        try
        {
            return await router.OpenAsync([], deadline.Token);
        }
        catch (Exception exception)
        {
            await timeline.RecordAsync(
                ticket,
                Step,
                primary,
                $"Hold {router.Name}.",
                RouterUpdater.Describe(router, exception),
                started
            );
            return null;
        }
    }

    private async Task HoldOneAsync(
        Router router,
        IRouterSession session,
        EpochTicket ticket,
        ClusterRoute held,
        TimeSpan limit
    )
    {
        using var deadline = new CancellationTokenSource(limit, time);
        var started = time.GetUtcNow();
        var error = "";
        try
        {
            await using (session)
            {
                await session.HoldAsync(deadline.Token);
            }
        }
        catch (OperationCanceledException)
        {
            error =
                $"{router.Name} did not confirm within {limit.TotalSeconds:0.###} s that its transactions had ended.";
        }
        catch (Exception exception)
        {
            error = RouterUpdater.Describe(router, exception);
        }

        // Clients are waiting, so the switchover does not wait for the store.
        background.Track(Task.Run(RecordAsync, CancellationToken.None));

        async Task RecordAsync()
        {
            // If this process or the router stood still, the hold may have arrived after its release.
            await ReleaseAsync(ticket, route => route.Hold is null);
            await timeline.RecordAsync(ticket, Step, held.Primary, $"Hold {router.Name}.", error, started);
        }
    }
}
