using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Routing;

/// <summary>
/// Has a cluster's routers connect to its members before one of them is promoted. Nothing else asks for that, because
/// MySQL blocks a host that keeps connecting without logging in.
/// </summary>
public sealed class RouterReach(FleetStore store, Ham4DbOptions options, RouterList configured, TimeProvider time)
{
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(250);

    /// <summary>The members that respond to the manager, but that a router cannot connect to.</summary>
    /// <param name="topology">The cluster, freshly probed.</param>
    /// <param name="patience">How long the whole test may take.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<IReadOnlyList<InstanceKey>> FindUnreachedAsync(
        ClusterTopology topology,
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        var route = Router.AreConfigured(options)
            ? await store.Routes.FindAsync(topology.ClusterId, cancellationToken)
            : null;
        var routers = configured.All().FindAll(router => route?.Find(router.Id) is { HasFailed: false });
        var members = topology.Members.Values.Where(member => member.IsLastCheckValid).Select(member => member.Key);
        using var deadline = new Deadline(patience, time, cancellationToken);
        var asking = routers.ConvertAll(router => AskAsync(router, [.. members.Order()], deadline.Token));

        // A query of ProxySQL cannot be canceled.
        await Task.WhenAny(Task.WhenAll(asking), Task.Delay(patience + Grace, time, cancellationToken));
        var found = await Task.WhenAll(asking.Where(task => task.IsCompleted));
        return [.. found.SelectMany(keys => keys).Distinct()];
    }

    private static async Task<IEnumerable<InstanceKey>> AskAsync(
        Router router,
        List<InstanceKey> members,
        CancellationToken deadline
    )
    {
        try
        {
            await using var session = await router.OpenAsync(members, deadline);
            var answers = await Task.WhenAll(members.Select(key => TryAsync(session, key, deadline)));

            // A router that reaches no member is slow or cut off, and says nothing about the choice among them.
            return answers.Contains(true) ? members.Where((_, index) => answers[index] == false) : [];
        }
        catch (Exception)
        {
            // No fault of a router may hold up a promotion, and the router's updates report it.
            return [];
        }
    }

    // A firewall usually drops packets, so silence counts as a failure.
    private static async Task<bool?> TryAsync(IRouterSession session, InstanceKey key, CancellationToken deadline)
    {
        try
        {
            return await session.ConnectsToAsync(key, deadline);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
