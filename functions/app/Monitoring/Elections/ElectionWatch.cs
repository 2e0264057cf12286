using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Election;
using Ham4Db.Election.Managers;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Runs the pass of a cluster's elections at every tick, and opens a recovery when an election is due.</summary>
/// <remarks>It works from the monitor's memory, so that no failover waits for the store.</remarks>
public sealed class ElectionWatch(
    MonitoredCluster cluster,
    ElectionDriver driver,
    ElectionGate gate,
    ElectionRecords records,
    OwnerPrecedence precedence,
    TermExchange terms,
    BackgroundTasks background,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time,
    Random random
)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // A recovery normally opens within milliseconds. The election does not wait for one that is stalled or orphaned.
    private static readonly TimeSpan RecoveryPatience = TimeSpan.FromSeconds(1.5);

    // A term that changes within this time is not reported as a wait.
    private static readonly TimeSpan QuietWait = TimeSpan.FromSeconds(2);

    private int _isRunning;
    private volatile bool _isDue;
    private Survey _seen = new([]);
    private TermRecord? _kept;
    private (RecoveryRequest Request, long Since)? _election;
    private (string Reason, long Since)? _wait;

    /// <summary>What keeps the agents from electing or opening a primary; null for nothing.</summary>
    public string? Wait =>
        cluster.State.HoldsElections() && _wait is var (reason, since) && time.GetElapsedTime(since) >= QuietWait
            ? reason
            : null;

    /// <summary>Takes the result of an evaluation.</summary>
    public void Judge(
        ClusterTopology topology,
        IReadOnlyList<Finding> findings,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (gate.Judge(_seen, topology, findings) is { } block)
        {
            records.Refuse(block, client, cancellationToken);
        }
        else if (gate.Failure is not null)
        {
            Begin(client, cancellationToken);
        }
    }

    /// <summary>Starts a pass, without waiting for it.</summary>
    public void Begin(DurableTaskClient client, CancellationToken cancellationToken)
    {
        _isDue = cluster.State.HoldsElections();
        if (_isDue && Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            background.Observe(RunAsync(client, cancellationToken));
        }
    }

    private async Task RunAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        try
        {
            while (
                _isDue
                && cluster.State.HoldsElections()
                && !ObserveOnly.Applies(options, cluster.Topology)
                && !driver.IsDriven(cluster.Id)
            )
            {
                _isDue = false;
                if (await PassAsync(client, cancellationToken))
                {
                    await Task.Delay(Pause, time, cancellationToken);
                    _isDue = true;
                }
            }
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    /// <returns>Whether a term is beginning, so that the next pass should follow immediately.</returns>
    private async Task<bool> PassAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        var (state, topology) = (cluster.State, cluster.Topology);
        var intent = Intend(state, topology);
        (var decision, _seen) = await driver.PassAsync(topology, intent);
        _kept = (decision as Keep)?.Record;
        if (decision is Elect)
        {
            // The candidates were chosen before these reports.
            intent = Intend(state, topology);
            decision = DecisionTable.Decide(_seen, intent);
        }

        _election =
            decision is Elect || (decision is Wait && _election?.Request.EndsTerm == _seen.HighestTerm)
                ? _election
                : null;
        var isYoung = _seen.Reports.Any(report => report.PromiseAge < QuietWait);
        switch (decision)
        {
            case Elect election:
                return await ElectAsync(election, intent, topology, client, cancellationToken);
            case Keep kept:
                records.Follow(kept, _seen, client, cancellationToken);
                NoteWait(ExplainClosed(kept));
                await DismissNewcomersAsync(kept, state, topology);
                return !kept.IsOpen && isYoung;
            case Ended:
                records.End(client, cancellationToken);
                NoteWait(reason: null);
                return false;
            case Wait wait:
                // Only the stored primary is watched closely enough for the gate to give it up.
                if (
                    wait.Obstacle == Obstacle.PrimaryMayWork
                    && _seen.Reports.Any(report => report.Acted == _seen.Records[^1].Term)
                )
                {
                    records.Follow(new Keep(_seen.Records[^1], IsOpen: false), _seen, client, cancellationToken);
                }

                var isKnown = wait.Obstacle is not (Obstacle.PrimaryMayWork or Obstacle.RecentPromise);
                NoteWait(isKnown && !MayCommit(topology) ? ElectionWishes.Explain(wait, _seen, intent.Rules) : null);
                return wait.Obstacle == Obstacle.RecentPromise;
            default:
                return isYoung;
        }
    }

    // An openGauss server is seen only through its agent, but its standbys show that it runs.
    private static bool MayCommit(ClusterTopology topology) =>
        topology.Primary is { } primary
        && (primary is { IsLastCheckValid: true, Snapshot.IsReadOnly: false } || topology.RunsWithoutAgent(primary));

    private Intent Intend(ClusterState state, ClusterTopology topology)
    {
        var intent = ElectionWishes.WithCopy(ElectionWishes.Of(state, topology), state, topology);

        // Only a manager that knows the desired state and the present primary may change the rules.
        var mayChange =
            store.DetachedSince is null
            && terms.IsLearned
            && _kept?.Primary == $"{state.Term!.Key}"
            && state.ActiveRecovery is null;
        var policy = Policies.ForRecovery(options, topology);
        var failure = gate.Failure;
        var preferred = failure is null
            ? null
            : RecoveryPlanner.PlanDeadPrimary(topology, failure.Primary, policy with { IsForced = true }).Candidate;
        return intent with
        {
            Rules = mayChange ? ElectionWishes.Succeeding(_kept!, intent.Rules) : intent.Rules,
            MayElect = false,
            FailedTerm = failure?.EndsTerm,
            Candidates =
                _seen.Reports.Count > 0 && _kept is null
                    ? ElectionWishes.CandidatesOf(topology, policy, preferred, _seen)
                    : null,
        };
    }

    private async Task<bool> ElectAsync(
        Elect election,
        Intent intent,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var request = gate.RequestFor(_seen, election, topology);
        var refusal = gate.WhyNot(request, topology);
        NoteWait(refusal);
        if (refusal is not null || precedence.Yields(request))
        {
            return false;
        }

        var (earlier, since) =
            _election is { } due && due.Request.EndsTerm == request.EndsTerm
                ? due
                : (request with { Uid = random.NewId() }, time.GetTimestamp());
        request = request with { Uid = earlier.Uid };
        _election = (request, since);
        precedence.NoteRecovery();
        records.Open(request, client, cancellationToken);
        if (time.GetElapsedTime(since) < RecoveryPatience || gate.NeedsConsent(request))
        {
            return false;
        }

        if (await driver.PassAsync(topology, intent with { MayElect = true }) is (Finish, _))
        {
            records.Owe(request);
        }

        return true;
    }

    // The managers attach a new replica, which an agent that still votes would undo.
    private async Task DismissNewcomersAsync(Keep kept, ClusterState state, ClusterTopology topology)
    {
        var copied = state
            .Rebuilds.Where(rebuild => rebuild.Phase == RebuildPhase.Copy)
            .Select(rebuild => rebuild.Request.Instance);
        foreach (
            var key in copied.Where(key =>
                _seen.Settled == kept.Record.Term && kept.Record.Rules.Find($"{key}") is null
            )
        )
        {
            await driver.CreatePass(topology).DismissAsync(new($"{key}", key.Host, key.Port), kept.Record);
        }
    }

    // A primary that its operator has made read-only has had its replicas.
    private string? ExplainClosed(Keep kept)
    {
        var record = kept.Record;
        var absent = record
            .Rules.AcknowledgersOf(record.Primary)
            .Where(name => _seen.Of(name)?.Activity != Activity.Following)
            .ToList();
        var problems = _seen
            .Reports.Where(report => report.Problem is not null)
            .Select(report => $" The agent of {report.Name} reports: {VisibleText.Of(report.Problem!)}");
        return
            kept.IsOpen
            || _seen.Settled >= record.Term && record.Rules.CanCommit(record.Primary, name => !absent.Contains(name))
            ? null
            : $"{record.Primary} accepts writes when a replica has its log. Ham4Db is waiting for {string.Join(", ", absent.DefaultIfEmpty("that"))}.{string.Concat(problems)}";
    }

    private void NoteWait(string? reason) =>
        _wait = reason is null ? null : (reason, _wait?.Since ?? time.GetTimestamp());
}
