using Ham4Db.Core.Rebuilding;
using Ham4Db.Election;
using Ham4Db.Election.Managers;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Hands a protected cluster over to its agents, and takes it back when it ceases to be protected.</summary>
public sealed class ElectionCharter(
    MonitoredCluster cluster,
    ElectionDriver driver,
    AgentVoters voters,
    TermExchange terms,
    StartThrottle starts,
    BackgroundTasks background,
    FleetStore store,
    ManagerHeartbeats managers,
    Random random
)
{
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromSeconds(10);

    private Task _running = Task.CompletedTask;
    private Task<bool> _withdrawal = Task.FromResult(false);
    private List<Member> _asked = [];

    /// <summary>Why the agents of a cluster that meets the conditions do not elect its primary; null if they do, or may be about to.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>Runs after each evaluation, without waiting for the agents.</summary>
    public void Begin(ClusterTopology topology, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var state = cluster.State;
        var isAllowed = state.Desired.Durability is { Acknowledgers: > 0, WhenTooFew: ShortfallPolicy.Block };

        // A cluster that loses its protection during an outage keeps its elections until they have ended that outage.
        // That includes the former primary's rejoin, which its agent would undo if the managers did it.
        var isInOutage =
            topology.Primary is not { IsLastCheckValid: true, Snapshot.IsReadOnly: false }
            || state.Demoted.Any(demoted => !demoted.AwaitsDecision);
        var isWanted = isAllowed && (state.Term is { IsProtected: true } || (state.HoldsElections() && isInOutage));
        Obstacle = isWanted && !state.HoldsElections() ? Obstacle : null;

        // A manager without the shared store may have an outdated desired state.
        var isCurrent =
            store.DetachedSince is null
            && managers.IsInTouch
            && terms.IsLearned
            && state is { Term: not null, ActiveRecovery: null, ActiveOperation: null };
        var isDue = state.HoldsElections() ? !isWanted : isWanted && IsWhole(state, topology);
        if (
            isCurrent
            && isDue
            && _running.IsCompleted
            && starts.May("charter", Obstacle is null ? Again : AfterRefusal)
        )
        {
            _running = isWanted ? BeginAsync(state, topology, client, cancellationToken) : EndAsync(state, topology);
            background.Observe(_running);
        }

        WithdrawAbsentees(state, topology);
    }

    private static bool IsWhole(ClusterState state, ClusterTopology topology) =>
        state is { Demoted: [], Term.OwedSince: null }
        && topology.Primary is { IsLastCheckValid: true, Snapshot.IsReadOnly: false, HoldsTerm: true } primary
        && topology.Members.Values.All(member =>
            member is { IsLastCheckValid: true, IsRebuilding: false }
            && (member.Key == primary.Key || topology.IsDescendantOf(member.Key, primary.Key))
        );

    // An agent that has missed the end would keep its server in the last term, and undo what the managers change.
    // A host that was removed before the end has missed it too, so each change of the servers repeats the question.
    private void WithdrawAbsentees(ClusterState state, ClusterTopology topology)
    {
        if (state is not { HasEndedElections: true, Term: not null } || state.HoldsElections())
        {
            _withdrawal = Task.FromResult(false);
            return;
        }

        var newcomers = state
            .Rebuilds.Where(rebuild => rebuild.Phase != RebuildPhase.Ended)
            .Select(rebuild => rebuild.Request.Instance)
            .Select(key => new Member($"{key}", key.Host, key.Port));
        var servers = ElectionWishes
            .Of(state, topology)
            .Rules.Members.Concat(newcomers)
            .DistinctBy(server => server.Name)
            .ToList();
        var isDone = _withdrawal is { IsCompletedSuccessfully: true, Result: true } && _asked.SequenceEqual(servers);
        if (!isDone && _withdrawal.IsCompleted && starts.May("absentees", Again))
        {
            _asked = servers;
            _withdrawal = driver.CreatePass(topology).WithdrawAbsenteesAsync(servers);
            background.Observe(_withdrawal);
        }
    }

    private async Task BeginAsync(
        ClusterState state,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var rules = ElectionWishes.Of(state, topology).Rules with { Revision = 1 };
        var seen = await driver.CreatePass(topology).LookAsync(rules);
        var obstacles = rules.Members.Select(member =>
            seen.Of(member.Name) switch
            {
                null =>
                    $"The agent of {member.Name} cannot vote: {voters.FindFailure(member.Name) ?? "it does not respond."}",
                { Problem: { } problem } => $"The agent of {member.Name} cannot vote: {VisibleText.Of(problem)}",
                { Log: null } => $"The agent of {member.Name} cannot read its server's log.",
                _ => null,
            }
        );
        Obstacle = FindOwnObstacle(topology) ?? obstacles.FirstOrDefault(obstacle => obstacle is not null);
        if (Obstacle is null)
        {
            var first = Planner.First(rules, $"{state.Term!.Key}", seen, Guid.Parse(random.NewId())) with
            {
                Cascaded = [.. topology.Members.Keys.Where(key => topology.DepthOf(key) > 1).Select(key => $"{key}")],
            };
            await cluster.SignalAsync(
                client,
                ClusterOperations.SetElections,
                new SetElections(state.Epoch, StoredElection.Of(first)),
                cancellationToken
            );
        }
    }

    // A manager of an earlier release would fail over behind the agents' backs.
    private string? FindOwnObstacle(ClusterTopology topology) =>
        managers.Living.Concat(managers.Missing).FirstOrDefault(manager => !manager.HoldsElections) is { } outdated
            ? $"The manager {outdated.Name} runs a release without elections."
        : driver.FindLink(topology) is null && ElectionDriver.EngineOf(topology) != DatabaseEngine.OpenGauss
            ? "The configuration names no replication account."
        : null;

    // The next pass finds the charter ended, and tells the store.
    private Task EndAsync(ClusterState state, ClusterTopology topology) =>
        driver.EndAsync(topology, ElectionWishes.Of(state, topology));
}
