using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Tests the replicas that already follow a switchover's candidate, where its commits would depend on them. No move
/// proves their connections, and a receiver reports a cut one as working until it times out.
/// </summary>
internal sealed class StayingAcknowledgers(
    EngineRegistry engines,
    IUncheckedSession candidate,
    IReadOnlyList<InstanceKey> replicas,
    int spare,
    TimeProvider time
)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // The undo must still start PostgreSQL again within the budget.
    private const double ShareOfBudget = 0.25;

    /// <summary>The replicas to test; null if the candidate's commits do not depend on any.</summary>
    public static StayingAcknowledgers? Find(
        Switchover switchover,
        ClusterTopology topology,
        EngineRegistry engines,
        TimeProvider time
    )
    {
        if (
            switchover.Plan
            is not { UsesPositions: false, Commits: { Outcome: CommitOutcome.Acknowledged } commits } plan
        )
        {
            return null;
        }

        var key = switchover.Candidate.Key;

        var staying = topology
            .ReplicasOf(key)
            .Where(replica =>
                replica.Key != plan.OldPrimary
                && plan.Steps.All(step => step.Kind != PlanStepKind.Repoint || step.Target != replica.Key)
            )
            .Where(replica => replica.IsLastCheckValid && replica.MayAcknowledge(topology.Members[key]))
            .Where(replica => key.Engine != DatabaseEngine.MySql || replica.Snapshot.SemiSync.ReplicaEnabled)
            .Select(replica => replica.Key)
            .ToList();
        var spare = commits.Available - commits.Needed;
        return staying.Count <= spare ? null : new(engines, switchover.Candidate.Session, staying, spare, time);
    }

    /// <summary>Runs the test while clients still write.</summary>
    /// <exception cref="InstanceOperationException">Too few replicas receive the candidate's changes.</exception>
    public async Task EnsureBeforeWriteStopAsync(CancellationToken cancellationToken)
    {
        if (await FindProblemAsync(Patience, cancellationToken) is { } problem)
        {
            throw new InstanceOperationException($"{problem} Writes were not stopped.");
        }
    }

    /// <summary>Runs it again with the WAL of the old primary's shutdown, which even an idle cluster writes.</summary>
    /// <exception cref="InstanceOperationException">Too few replicas receive the candidate's changes.</exception>
    public async Task EnsureAfterShutdownAsync(TimeSpan budget, CancellationToken deadline)
    {
        if (await FindProblemAsync(budget * ShareOfBudget, deadline) is { } problem)
        {
            throw new InstanceOperationException(problem);
        }
    }

    private async Task<string?> FindProblemAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        var source = await candidate.ProbeAsync(cancellationToken);
        var started = time.GetTimestamp();
        var behind = replicas.ToList();
        await foreach (var ended in Task.WhenEach(replicas.Select(AwaitAsync)))
        {
            if (await ended is { } current)
            {
                behind.Remove(current);
            }

            if (behind.Count <= spare)
            {
                return null;
            }
        }

        return $"Commits on {source.Key} would wait, because these replicas do not receive its changes: {string.Join(", ", behind)}.";

        async Task<InstanceKey?> AwaitAsync(InstanceKey replica)
        {
            while (patience - time.GetElapsedTime(started) is { Ticks: > 0 } left)
            {
                var outcome = await engines.For(replica).ProbeAsync(replica, left, cancellationToken);
                if (KeepsUp(outcome.Snapshot, source))
                {
                    return replica;
                }

                await Task.Delay(Pause, time, cancellationToken);
            }

            return null;
        }
    }

    private static bool KeepsUp(InstanceSnapshot? replica, InstanceSnapshot source)
    {
        if (replica?.Replication is not { IsConnected: true } channel)
        {
            return false;
        }

        var received = GtidSet.Parse(source.GtidKind, channel.RetrievedGtidSet);
        var held = GtidSet.Parse(source.GtidKind, replica.ExecutedGtidSet).Union(received);
        return held.Contains(GtidSet.Parse(source.GtidKind, source.ExecutedGtidSet));
    }
}
