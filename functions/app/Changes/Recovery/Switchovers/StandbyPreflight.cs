using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Changes;

/// <summary>Checks that the other PostgreSQL standbys can follow the candidate of a switchover. It changes nothing.</summary>
internal sealed class StandbyPreflight(IDatabaseEngine engine, ClusterTopology topology, RecoveryPlan plan)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <returns>The plan with the standbys that move before writes stop, and the findings.</returns>
    public async Task<(RecoveryPlan Plan, List<CheckLine> Lines)> RunAsync(CancellationToken cancellationToken)
    {
        var moves = plan.Steps.Where(step => step.Kind == PlanStepKind.Repoint).ToList();
        if (moves.Count == 0)
        {
            return (plan, []);
        }

        List<CheckLine> lines = [];
        List<PlanStep> untested = [];
        try
        {
            var atCandidate = await ReadOldestWalAsync(plan.Candidate!.Value, cancellationToken);
            var atPrimary = await ReadOldestWalAsync(plan.OldPrimary, cancellationToken);
            foreach (var move in moves)
            {
                await using var standby = await engine.OpenUncheckedAsync(move.Target, Timeout, cancellationToken);
                var snapshot = await standby.ProbeAsync(cancellationToken);
                lines.AddRange(CheckWal(snapshot, atPrimary, atCandidate));
                var account = await standby.ReadReplicationCredentialsAsync(cancellationToken);
                if (account is { Password.Length: > 0 })
                {
                    continue;
                }

                untested.Add(move);

                // The password file that an agent writes for Ham4Db's account covers every server.
                if (!ClusterAccounts.IsReplica(snapshot.Replication?.User))
                {
                    var warning =
                        $"The login of {move.Target} to {plan.Candidate} was not tested. If it uses a password file, that file needs a line for {plan.Candidate}.";
                    lines.Add(new(CheckTopic.ReplicationLogin, CheckStatus.Warn, warning, "", move.Target));
                }
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            lines.Add(
                new(
                    CheckTopic.Connection,
                    CheckStatus.Warn,
                    $"Not all standbys were checked: {exception.Message.TrimEnd('.')}."
                )
            );
        }

        return (MoveAhead(untested), lines);
    }

    private async Task<long?> ReadOldestWalAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        await using var session = await engine.OpenUncheckedAsync(key, Timeout, cancellationToken);
        return await session.ReadOldestWalAsync(cancellationToken);
    }

    private IEnumerable<CheckLine> CheckWal(InstanceSnapshot standby, long? atPrimary, long? atCandidate)
    {
        if (standby.Replication is not { } status)
        {
            yield break;
        }

        // A standby whose WAL the primary has removed too loses nothing by the switchover.
        var needed = Math.Max(status.Read.Position, status.Executed.Position);
        if (needed >= atPrimary && needed < atCandidate)
        {
            var isTolerable =
                status.IsConnected || status.UsesArchive || topology.Members[standby.Key].Downtime is not null;
            var removed =
                $"{plan.Candidate} has removed WAL that {standby.Key} has not received. Wait until it has caught up, or put it in downtime.";
            yield return new(
                CheckTopic.Position,
                isTolerable ? CheckStatus.Warn : CheckStatus.Fail,
                removed,
                "",
                standby.Key
            );
        }
    }

    // Only a standby itself can test its password file. As many move as the new primary's commits depend on and the
    // old primary's commits can spare.
    private RecoveryPlan MoveAhead(List<PlanStep> untested)
    {
        if (plan.Commits is not { Outcome: CommitOutcome.Acknowledged } commits)
        {
            return plan;
        }

        var acknowledgers = untested.FindAll(move =>
            topology.Members[move.Target].Snapshot is { SemiSync.ReplicaActive: true, Replication.DelaySeconds: 0 }
        );
        var old = topology.Members[plan.OldPrimary].Snapshot.SemiSync;
        var missing = commits.Needed - (commits.Available - acknowledgers.Count);
        var spare = old.SourceActive ? old.ConnectedReplicas - old.WaitForReplicaCount : missing;
        var stops = acknowledgers
            .Take(missing)
            .Take(spare)
            .Select(move =>
                move with
                {
                    Kind = PlanStepKind.StopReceiver,
                    Source = plan.OldPrimary,
                    Stage = plan.Steps[0].Stage,
                    Description = $"Stop {move.Target} receiving from {plan.OldPrimary}.",
                }
            );
        return plan with { Steps = [.. stops, .. plan.Steps] };
    }
}
