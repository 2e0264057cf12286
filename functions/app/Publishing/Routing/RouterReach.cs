using Ham4Db.Core.Health;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>
/// Has a cluster's routers connect to its members before one of them is promoted. Nothing else asks for that, because
/// MySQL blocks a host that keeps connecting without logging in.
/// </summary>
public sealed class RouterReach(FleetStore store, Ham4DbOptions options, RouterList configured, TimeProvider time)
{
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CheckPatience = TimeSpan.FromSeconds(2);

    /// <summary>The members that respond to the manager, but that a router cannot connect to.</summary>
    /// <param name="topology">The cluster, freshly probed.</param>
    /// <param name="patience">How long the whole test may take.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public Task<IReadOnlyList<InstanceKey>> FindUnreachedAsync(
        ClusterTopology topology,
        TimeSpan patience,
        CancellationToken cancellationToken
    ) =>
        AskAllAsync(
            topology,
            patience,
            (_, session, members, deadline) => TestAsync(session, members, deadline),
            cancellationToken
        );

    /// <summary>Warns of each router that could not test a member before a promotion.</summary>
    public Task<IReadOnlyList<CheckLine>> CheckAsync(ClusterTopology topology, CancellationToken cancellationToken) =>
        AskAllAsync(topology, CheckPatience, FindGapsAsync, cancellationToken);

    private async Task<IReadOnlyList<T>> AskAllAsync<T>(
        ClusterTopology topology,
        TimeSpan patience,
        Func<Router, IRouterSession, List<InstanceKey>, CancellationToken, Task<IEnumerable<T>>> question,
        CancellationToken cancellationToken
    )
    {
        var route = Router.AreConfigured(options)
            ? await store.Routes.FindAsync(topology.ClusterId, cancellationToken)
            : null;

        // A router on the host of a silent server would use up the time.
        var silent = topology
            .Members.Values.Where(member => member.IsSilent)
            .Select(member => member.Key.Host)
            .ToList();
        var routers = configured
            .All()
            .FindAll(router => route?.Find(router.Id) is { HasFailed: false } && !silent.Contains(router.JoinedHost));
        var members = topology
            .Members.Values.Where(member => member.IsLastCheckValid)
            .Select(member => member.Key)
            .Order()
            .ToList();
        using var deadline = new Deadline(patience, time, cancellationToken);
        var asking = routers.ConvertAll(router => AskAsync(router, deadline.Token));

        // A query of ProxySQL cannot be canceled.
        await Task.WhenAny(Task.WhenAll(asking), Task.Delay(patience + Grace, time, cancellationToken));
        var found = await Task.WhenAll(asking.Where(task => task.IsCompleted));
        return [.. found.SelectMany(answers => answers).Distinct()];

        async Task<IEnumerable<T>> AskAsync(Router router, CancellationToken limit)
        {
            try
            {
                await using var session = await router.OpenAsync(members, limit);
                return await question(router, session, members, limit);
            }
            catch (Exception)
            {
                // No fault of a router may hold up a promotion, and the router's updates report it.
                return [];
            }
        }
    }

    private static async Task<IEnumerable<InstanceKey>> TestAsync(
        IRouterSession session,
        List<InstanceKey> members,
        CancellationToken deadline
    )
    {
        var answers = await Task.WhenAll(members.Select(key => TryAsync(session, key, deadline)));

        // A router that reaches no member is slow or cut off, and says nothing about the choice among them.
        return answers.Contains(true) ? members.Where((_, index) => answers[index] == false) : [];
    }

    private static async Task<IEnumerable<CheckLine>> FindGapsAsync(
        Router router,
        IRouterSession session,
        List<InstanceKey> members,
        CancellationToken deadline
    )
    {
        var gaps = await Task.WhenAll(members.Select(key => session.FindTestGapAsync(key, deadline)));
        var untested = string.Join(", ", members.Where((_, index) => gaps[index] is not null));
        return gaps.OfType<string>()
            .Select(remedy => new CheckLine(
                CheckTopic.Router,
                CheckStatus.Warn,
                $"{router.Name} cannot test its connection to {untested}, so a server that it cannot reach could be promoted. {remedy}"
            ));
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
