using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>Points the replicas of a plan at the new primary, those of a stage in parallel.</summary>
public sealed class RepointReplicas(ReplicaMover mover, LostReplicaDetacher detacher)
{
    /// <summary>Runs the activity, and detaches those that are left behind. It can run twice.</summary>
    [Function(DurableNames.RepointReplicas)]
    public async Task<RepointResult> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var result = await RepointAsync(input.Ticket, input.Plan!, context.CancellationToken);
        return result with
        {
            Errors = [.. result.Errors, .. await detacher.DetachAsync(input, result.Lost, context.CancellationToken)],
        };
    }

    /// <summary>Points the replicas of a plan at their new sources. With <paramref name="go"/> their sessions are opened now, and they move when it says so.</summary>
    public async Task<RepointResult> RepointAsync(
        EpochTicket ticket,
        RecoveryPlan plan,
        CancellationToken cancellationToken,
        Func<EpochSession, Task<bool>>? go = null
    )
    {
        List<(InstanceKey Replica, MoveResult Result)> moved = [];

        // A diverged PostgreSQL standby refuses its new source automatically.
        Func<IUncheckedSession, Task<string?>>? whyNotMove = plan
            is { Kind: RecoveryKind.DeadPrimary, OldPrimary.Engine: DatabaseEngine.MySql, UsesPositions: false }
            ? replica => LateArrivals.WhyNotMoveAsync(replica, plan, cancellationToken)
            : null;
        foreach (
            var stage in plan.Steps.Where(s => s.Kind == PlanStepKind.Repoint).GroupBy(s => s.Stage).OrderBy(g => g.Key)
        )
        {
            moved.AddRange(
                await Task.WhenAll(
                    stage.Select(async step =>
                        (
                            step.Target,
                            await mover.MoveAsync(
                                ticket,
                                step,
                                whyNotMove,
                                mayComeLater: plan.Kind == RecoveryKind.DeadPrimary,
                                cancellationToken,
                                go
                            )
                        )
                    )
                )
            );
        }
        return new RepointResult(
            [.. moved.Where(m => m.Result.IsLost).Select(m => m.Replica)],
            [.. moved.Select(m => m.Result.Problem).Where(p => p.Length > 0)]
        );
    }
}
