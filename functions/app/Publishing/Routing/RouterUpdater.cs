using System.Collections.Concurrent;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>Brings routers to their cluster's stored route: it points them, releases them and records the outcome.</summary>
public sealed class RouterUpdater(
    FleetStore store,
    TopologyReader topologies,
    EngineRegistry engines,
    Ham4DbOptions options,
    TimeProvider time,
    RouterList configured,
    ILogger<RouterUpdater> logger
)
{
    private const int MaxProblemLength = 300;
    private const long ClosedRevision = -1;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _gates = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, (string Wanted, long At)> _confirmed = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> _begun = new(StringComparer.Ordinal);
    private readonly ConnectFailures _failures = new(time);
    private readonly FailedChecks _checks = new(time);

    /// <summary>Updates the routers of a cluster in parallel. It does not throw.</summary>
    /// <param name="route">The cluster's route.</param>
    /// <param name="proven">A server that the caller has just promoted; null for none.</param>
    public Task UpdateAllAsync(ClusterRoute route, InstanceKey? proven) =>
        Task.WhenAll(
            configured
                .All()
                .Where(router => route.Find(router.Id) is not null)
                .Select(router => Task.Run(() => UpdateAsync(router, route.ClusterId, isUrgent: true, proven)))
        );

    internal static string Describe(Router router, Exception exception)
    {
        var text = exception is OperationCanceledException or TimeoutException
            ? "it did not respond in time"
            : VisibleText.Of(exception.Message);
        return $"{router.Name}: {text[..Math.Min(text.Length, MaxProblemLength)].TrimEnd('.')}.";
    }

    /// <summary>Updates one router. Unless that is urgent, one that is busy or was just read is skipped.</summary>
    /// <returns>What is wrong with it; empty for nothing.</returns>
    internal async Task<string> UpdateAsync(Router router, string clusterId, bool isUrgent, InstanceKey? proven = null)
    {
        var gate = _gates.GetOrAdd(router.Id, _ => new SemaphoreSlim(1));
        if (!isUrgent && gate.CurrentCount == 0)
        {
            return "";
        }

        await gate.WaitAsync();
        try
        {
            if (isUrgent)
            {
                _confirmed.TryRemove(router.Id, out _);
            }

            return await FollowAsync(router, clusterId, proven);
        }
        catch (Exception exception)
        {
            RoutingLog.Failed(logger, exception, clusterId);
            return Describe(router, exception);
        }
        finally
        {
            gate.Release();
        }
    }

    // Routers have no conditional writes, so the route is read again afterward and a late command is corrected.
    private async Task<string> FollowAsync(Router router, string clusterId, InstanceKey? proven)
    {
        var route = await store.Routes.FindAsync(clusterId, CancellationToken.None);
        while (route is { Hold: null } && route.Find(router.Id) is { } before)
        {
            var started = time.GetUtcNow();
            var view = await ReadAsync(clusterId);
            var after = ApplicationHold.Applies(options, view.Topology)
                ? await TryCloseAsync(router, before, view)
                : await TryApplyAsync(router, route, before, view, proven);
            var revision = route.Revision;
            route = await store.Routes.UpdateAsync(
                clusterId,
                now => now.Revision == revision ? With(now, after) : now,
                CancellationToken.None
            );
            if (route?.Revision == revision)
            {
                await ReportAsync(router, route, before, after, started);
                return after.Problem;
            }
        }

        return "";
    }

    private static ClusterRoute With(ClusterRoute route, RouterStatus status) =>
        route.Find(status.Id) == status
            ? route
            : route with
            {
                Routers = [.. route.Routers.Select(other => other.Id == status.Id ? status : other)],
            };

    // The router then counts as behind, so that any manager releases it afterward.
    private async Task<RouterStatus> TryCloseAsync(Router router, RouterStatus status, ClusterView view)
    {
        if (
            _confirmed.TryGetValue(router.Id, out var last)
            && last.Wanted == nameof(ApplicationHold)
            && time.GetElapsedTime(last.At) < router.ReadBack
        )
        {
            return status;
        }

        using var deadline = new CancellationTokenSource(Timeout, time);
        var closed = status with { Revision = ClosedRevision };
        try
        {
            await using var session = await router.OpenAsync([.. view.Topology.Members.Keys], deadline.Token);
            await session.CloseAsync(deadline.Token);
            _confirmed[router.Id] = (nameof(ApplicationHold), time.GetTimestamp());
            return closed with { Problem = "", HasFailed = false };
        }
        catch (Exception exception)
        {
            return closed with { Problem = Describe(router, exception), HasFailed = true };
        }
    }

    private async Task<RouterStatus> TryApplyAsync(
        Router router,
        ClusterRoute route,
        RouterStatus status,
        ClusterView view,
        InstanceKey? proven
    )
    {
        var isBehind = status.Revision != route.Revision;
        var members = view.Topology.Members.Keys.Order().Select(key => key.ToString()).ToList();
        var target = TargetOf(view, route.Primary) with
        {
            ClosesConnections = isBehind && !route.IsPlanned,
            Departed = [.. status.Members.Split(' ', StringSplitOptions.RemoveEmptyEntries).Except(members)],
        };
        var wanted =
            $"{route.ClusterId} {route.Revision} {view.DetachedSince} {string.Join(' ', target.Readers)} {string.Join(' ', target.Demoted)}";
        if (
            _confirmed.TryGetValue(router.Id, out var last)
            && last.Wanted == wanted
            && !isBehind
            && time.GetElapsedTime(last.At) < router.ReadBack
        )
        {
            return status;
        }

        using var deadline = new CancellationTokenSource(Timeout, time);
        var isOpen = false;
        try
        {
            await using var session = await router.OpenAsync([.. target.Readers.Keys], deadline.Token);
            isOpen = true;
            var doubt =
                route.Primary == proven
                    ? null
                    : await FindDoubtAsync(session, view, route.Primary, isBehind, deadline.Token);

            // Only differences are sent, so the router's state must have been read while this route was in force.
            var current = await store.Routes.FindAsync(route.ClusterId, deadline.Token);
            if (current?.Revision != route.Revision)
            {
                return status;
            }

            var scope = ScopeOf(router, session, route, view, isBehind);
            try
            {
                if (doubt is not null)
                {
                    throw new RouterException(doubt);
                }

                if (scope != UpdateScope.Nothing)
                {
                    _begun[router.Id] = route.Revision;
                    await session.PointAsync(
                        scope == UpdateScope.Writer ? target.WriterOnly() : target,
                        deadline.Token
                    );
                }
            }
            finally
            {
                // A router that has confirmed this revision was paused by its operator, if at all.
                if (isBehind && scope != UpdateScope.Nothing)
                {
                    await session.ReleaseAsync(deadline.Token);
                }
            }

            var setup = await session.InspectAsync(deadline.Token);
            var unreached = _checks.Note(status, target.Reached.Where(session.FailsCheck));
            var failsClients = _failures.Note(router.Id, route.Primary, session.CountConnects(route.Primary));
            var isCutOff =
                unreached.Contains(route.Primary) || (failsClients && target.Reached.Contains(route.Primary));
            var problem =
                isCutOff ? $"it cannot connect to {route.Primary}; check the network between them, or switch over"
                : unreached.Count > 0 ? DescribeUnreached(unreached)
                : !isBehind && session.IsPaused ? "it is paused, and applications wait until you resume it"
                : FindGap(router, session, view, route.Primary) ?? setup.Problem;
            _confirmed[router.Id] = (wanted, time.GetTimestamp());
            return status with
            {
                Revision = route.Revision,
                Primary = route.Primary,
                Problem = problem is null ? "" : $"{router.Name}: {problem}.",
                Warning = setup.Warnings.Count == 0 ? "" : $"{router.Name}: {string.Join("; ", setup.Warnings)}.",
                HasNoWriter = isCutOff || session.FindFault(route.Primary) is not null,
                Missing = string.Join(
                    ' ',
                    target
                        .Readers.Keys.Where(key => session.Lacks(key) || session.FindFault(key) is not null)
                        .Union(unreached)
                        .Order()
                ),
                Members = scope == UpdateScope.Everything ? string.Join(' ', members) : status.Members,
                HasFailed = false,
                RejectsManager = false,
            };
        }
        catch (Exception exception)
        {
            return status with
            {
                Problem = Describe(router, exception),
                HasFailed = true,
                HasNoWriter = exception is RouterException { LeavesNoWriter: true },
                RejectsManager = exception is RouterException refusal && (!isOpen || refusal.IsRejection),
            };
        }
    }

    private static string DescribeUnreached(List<InstanceKey> members) =>
        $"it cannot connect to {string.Join(", ", members)}; check the firewall and the name resolution of its host, and reload it if you correct a name";

    // Without the shared store, a difference may be another manager's newer decision, such as a hold or a downtime.
    private UpdateScope ScopeOf(
        Router router,
        IRouterSession session,
        ClusterRoute route,
        ClusterView view,
        bool isBehind
    )
    {
        if (view.DetachedSince is null && store.DetachedSince is null)
        {
            return UpdateScope.Everything;
        }

        // No manager leaves a router without a writer, so this router has restarted.
        var writers = view.Topology.Members.Keys.Where(session.WritesTo).ToList();
        if (writers.Count == 0)
        {
            return UpdateScope.Everything;
        }

        var isAnothersChange =
            route is { RecoveryUid: "", IsPlanned: false }
            && writers.TrueForAll(key => view.Topology.CanonicalKey(key) == route.Primary)
            && _begun.GetValueOrDefault(router.Id) != route.Revision;
        return isBehind && !isAnothersChange ? UpdateScope.Writer : UpdateScope.Nothing;
    }

    // A stored route may be outdated. Taking writes away from another member needs a fresh fact.
    private async Task<string?> FindDoubtAsync(
        IRouterSession session,
        ClusterView view,
        InstanceKey primary,
        bool isBehind,
        CancellationToken cancellationToken
    )
    {
        var members = view.Topology.Members;
        var others = members
            .Keys.Where(key => view.Topology.CanonicalKey(key) != primary && session.WritesTo(key))
            .ToList();
        var member = members.GetValueOrDefault(primary);
        if (member is not { IsDemoted: false } && !session.WritesTo(primary))
        {
            return $"it was left unchanged, because {primary} is no longer the primary";
        }

        var isDetached = store.DetachedSince is not null;
        if ((others.Count == 0 && !isDetached) || session.WritesTo(primary))
        {
            return null;
        }

        if (isDetached && !isBehind && others.Count > 0)
        {
            return $"it was left at {others[0]}, because this manager cannot reach the shared store";
        }

        var answer = await engines.For(primary).PingAsync(primary, member!.Allow(PingTimeout), cancellationToken);
        var where = others.Count > 0 ? $"at {others[0]}" : "unchanged";
        return answer.IsWritable == true
            ? null
            : $"it was left {where}, because {primary} is not known to accept writes";
    }

    private static string? FindGap(Router router, IRouterSession session, ClusterView view, InstanceKey primary)
    {
        var candidates = view
            .Topology.Members.Values.Where(member =>
                member.PromotionRule != PromotionRule.MustNot && view.Topology.CanonicalKey(member.Key) == member.Key
            )
            .Select(member => member.Key)
            .Order()
            .ToList();
        var faults = candidates.Prepend(primary).Distinct().Select(session.FindFault).OfType<string>().ToList();
        if (faults.Count > 0)
        {
            return string.Join(", ", faults);
        }

        var missing = candidates.FindAll(session.Lacks);
        return missing.Count == 0
            ? null
            : $"{router.Part} has no server for {string.Join(", ", missing)}, which could be promoted";
    }

    private RouteTarget TargetOf(ClusterView view, InstanceKey primary)
    {
        var members = view.Topology.Members.Values.OrderBy(member => member.Key != primary).ToList();
        return new RouteTarget(primary, members.ToDictionary(member => member.Key, IsReadable))
        {
            Reached = [.. members.Where(member => member.IsLastCheckValid).Select(member => member.Key)],
            Writable = [.. members.Where(member => !member.Snapshot.IsReadOnly).Select(member => member.Key)],
            Demoted =
            [
                .. members.Where(member => member.IsDemoted && member.Key != primary).Select(member => member.Key),
            ],
        };

        bool? IsReadable(ClusterMember member) =>
            member.Key == primary
                ? false
                : TrafficRoles.Replica(view, member, options.ReasonableReplicationLagSeconds).Verdict;
    }

    private async Task<ClusterView> ReadAsync(string clusterId)
    {
        var heartbeat = await store.Heartbeats.FindAsync(clusterId, CancellationToken.None);
        var state = await store.States.GetAsync(clusterId, CancellationToken.None);
        var members = await store.Members.ListAsync(clusterId, CancellationToken.None);
        var topology = topologies.Compose(clusterId, members, state);
        return new ClusterView(
            new ClusterRecord { ClusterId = clusterId },
            topology,
            state,
            heartbeat,
            options,
            time.GetUtcNow()
        )
        {
            DetachedSince = store.DetachedSince,
        };
    }

    private async Task ReportAsync(
        Router router,
        ClusterRoute route,
        RouterStatus before,
        RouterStatus after,
        DateTimeOffset started
    )
    {
        if (after == before)
        {
            return;
        }

        if (after.Problem.Length > 0)
        {
            RoutingLog.Problem(logger, after.Problem);
        }
        else if (after.Revision != ClosedRevision)
        {
            RoutingLog.Pointed(logger, router.Name, route.Primary);
        }

        var isHoldInvolved = before.Revision == ClosedRevision || after.Revision == ClosedRevision;
        if (route.RecoveryUid.Length > 0 && before.Revision != route.Revision && !isHoldInvolved)
        {
            var error = after.HasFailed ? after.Problem : "";
            var step = new RecoveryStepRecord(
                route.RecoveryUid,
                "point-router",
                route.Primary,
                $"Point {router.Name} at {route.Primary}.",
                started,
                time.GetUtcNow(),
                error
            );
            await store.Steps.SaveAsync(step, CancellationToken.None);
        }
    }
}
