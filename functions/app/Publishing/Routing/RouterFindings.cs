using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>Reports the problems of a cluster's routers to the health verdict and the readiness check.</summary>
internal static class RouterFindings
{
    /// <summary>A router that is down is only a warning. One that runs and cannot follow would lose its primary.</summary>
    public static async Task<IEnumerable<CheckLine>> BeforeSwitchoverAsync(
        FleetStore store,
        Ham4DbOptions options,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        var routers = await ReadRoutersAsync(store, options, plan.ClusterId, cancellationToken);
        return routers
            .Where(router => router.Problem.Length > 0)
            .Select(router => new CheckLine(
                CheckTopic.Router,
                router.RejectsManager || LacksCandidate(router) ? CheckStatus.Fail : CheckStatus.Warn,
                router.Problem
            ));

        bool LacksCandidate(RouterStatus router) =>
            !router.HasFailed && router.Missing.Split(' ').Contains($"{plan.Candidate}");
    }

    public static async Task<IEnumerable<CheckLine>> ReadAsync(
        FleetStore store,
        Ham4DbOptions options,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        var clusterId = topology.ClusterId;
        var isRouted = Router.AreConfigured(options);
        var isPublished = KeyValueTargets.AreConfiguredIn(options);
        var route = isRouted || isPublished ? await store.Routes.FindAsync(clusterId, cancellationToken) : null;
        var routers = isRouted ? route?.Routers ?? [] : [];

        // One router that has missed a change of primary may be down, with its clients at another.
        var hasNoneFollowed = routers.All(router =>
            router is { HasFailed: true, Primary: { } old } && old != route!.Primary
        );
        return routers
            .Where(router => hasNoneFollowed || !IsDownAsPlanned(router, topology, options))
            .Select(router => new CheckLine(
                CheckTopic.Router,
                CheckStatus.Fail,
                router.Problem,
                Instance: router.HasNoWriter || hasNoneFollowed ? route!.Primary : null
            ))
            .Append(new(CheckTopic.Router, CheckStatus.Fail, isPublished ? route?.KeyProblem ?? "" : ""))
            .Where(line => line.Description.Length > 0);
    }

    /// <summary>What works now, and could do harm in a change of primary.</summary>
    public static async Task<IEnumerable<CheckLine>> ReadWarningsAsync(
        FleetStore store,
        Ham4DbOptions options,
        string clusterId,
        CancellationToken cancellationToken
    )
    {
        var routers = await ReadRoutersAsync(store, options, clusterId, cancellationToken);
        return routers
            .Where(router => router.Warning.Length > 0)
            .Select(router => new CheckLine(CheckTopic.Router, CheckStatus.Warn, router.Warning));
    }

    /// <summary>The members that a router's configuration lacks or makes unusable.</summary>
    public static async Task<IReadOnlyList<InstanceKey>> FindUnroutableAsync(
        FleetStore store,
        Ham4DbOptions options,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        var routers = await ReadRoutersAsync(store, options, topology.ClusterId, cancellationToken);
        var missing = routers.SelectMany(router => router.Missing.Split(' ')).ToHashSet(StringComparer.Ordinal);
        return [.. topology.Members.Keys.Where(key => missing.Contains($"{key}")).Order()];
    }

    /// <summary>The stored status of each of a cluster's routers.</summary>
    public static async Task<IReadOnlyList<RouterStatus>> ReadRoutersAsync(
        FleetStore store,
        Ham4DbOptions options,
        string clusterId,
        CancellationToken cancellationToken
    )
    {
        var route = Router.AreConfigured(options) ? await store.Routes.FindAsync(clusterId, cancellationToken) : null;
        return route?.Routers ?? [];
    }

    private static bool IsDownAsPlanned(RouterStatus status, ClusterTopology topology, Ham4DbOptions options) =>
        status is { HasFailed: true, RejectsManager: false }
        && options
            .Stored.Routers.Select(Router.Of)
            .Concat(options.Stored.Poolers.Select(Router.Of))
            .Any(router => router.Id == status.Id && MemberHealth.IsHostExcused(topology, router.JoinedHost));
}
