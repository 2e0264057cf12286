using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.ServiceDiscovery;
using Ham4Db.Functions.State.Clusters;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Routing;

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
        var route = Router.AreConfigured(options)
            ? await store.Routes.FindAsync(plan.ClusterId, cancellationToken)
            : null;
        return (route?.Routers ?? [])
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
        string clusterId,
        CancellationToken cancellationToken
    )
    {
        var isRouted = Router.AreConfigured(options);
        var isPublished = KeyValueTargets.AreConfiguredIn(options);
        var route = isRouted || isPublished ? await store.Routes.FindAsync(clusterId, cancellationToken) : null;
        var routers = isRouted ? route?.Routers.Select(router => router.Problem) : null;
        return (routers ?? [])
            .Append(isPublished ? route?.KeyProblem ?? "" : "")
            .Where(problem => problem.Length > 0)
            .Select(problem => new CheckLine(CheckTopic.Router, CheckStatus.Fail, problem));
    }
}
