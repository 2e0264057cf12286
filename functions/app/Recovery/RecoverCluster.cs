using Ham4Db.Core.Planning;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Recovery.Failover;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Recovery.Repair;
using Ham4Db.Functions.Recovery.Replicas;
using Ham4Db.Functions.Webhooks;

namespace Ham4Db.Functions.Recovery;

/// <summary>The only way in which a cluster is recovered, and in which it gets another primary. Its instance id is that of the cluster, so that it runs once at a time.</summary>
public static class RecoverCluster
{
    // Each further attempt plans anew, without the candidate that failed.
    private const int MaxAttempts = 3;

    /// <summary>Instance id of the recovery of a cluster.</summary>
    public static string InstanceId(string clusterId) => "recover:" + clusterId;

    /// <summary>Opens the recovery, executes the plan, closes the recovery.</summary>
    [Function(DurableNames.RecoverCluster)]
    public static async Task<RecoveryOutcome> RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var request = context.GetInput<RecoveryRequest>()!;
        var cluster = new ClusterCalls(context, request.ClusterId);
        var uid = request.Uid.Length > 0 ? request.Uid : context.NewGuid().ToString("N");
        var open = new OpenRecovery(uid, request, new DateTimeOffset(context.CurrentUtcDateTime, TimeSpan.Zero));
        var opened = await cluster.CallAsync<OpenRecoveryResult>(ClusterOperations.OpenRecovery, open);
        if (!opened.IsAccepted)
        {
            return new RecoveryOutcome { Errors = [opened.Reason] };
        }

        var input = new RecoveryStepInput(new FencingToken(request.ClusterId, uid, opened.Epoch), request);
        var outcome = new RecoveryOutcome { Uid = uid, WasAttempted = true };
        var refusal =
            opened is { AsksFirst: true, SoFar: null } && request.Kind != RecoveryKind.PlannedTakeover
                ? await AskAsync(context, input)
                : null;
        if (refusal is not null)
        {
            outcome = outcome.With(refusal);
        }
        else
        {
            outcome = request.Kind switch
            {
                RecoveryKind.PlannedTakeover => await TakeOverAsync(context, cluster, input, outcome, opened),
                RecoveryKind.DeadPrimary => await FailOverAsync(context, cluster, input, outcome, opened.SoFar),
                _ => await RepairAsync(context, cluster, input, outcome, opened.SoFar),
            };
        }
        await cluster.CallAsync(ClusterOperations.CloseRecovery, outcome);
        return outcome;
    }

    private static async Task<RecoveryOutcome> FailOverAsync(
        TaskOrchestrationContext context,
        ClusterCalls cluster,
        RecoveryStepInput input,
        RecoveryOutcome outcome,
        RecoverySoFar? soFar
    )
    {
        if (soFar is not null)
        {
            (input, outcome) = (
                input with
                {
                    FailedCandidates = soFar.FailedCandidates,
                },
                outcome with
                {
                    Plan = soFar.Plan,
                }
            );
        }
        if (soFar is { IsBeingUndone: true })
        {
            return await UndoAsync(
                context,
                cluster,
                input with
                {
                    Plan = soFar.Plan,
                },
                outcome.With("It was given up, and its manager was lost while it was undone."),
                prepared: null
            );
        }
        PreparedRecovery? prepared = null;
        for (var attempt = 1; ; attempt++)
        {
            var step = input with { Plan = soFar?.Plan };
            if (attempt > 1 || soFar is null)
            {
                (prepared, var problem) = await context.TryActivityAsync<PreparedRecovery>(
                    DurableNames.PrepareFailover,
                    input
                );
                outcome = outcome with { Plan = prepared?.Plan ?? outcome.Plan };
                problem ??= prepared!.Problem;
                if (problem.Length == 0 && !await BeginPromotionAsync(cluster, input, prepared!))
                {
                    problem = Superseded(input);
                }
                // The old primary must not be it again beside the one that somebody else has promoted.
                if (prepared?.SucceededBy is { } other)
                {
                    await BeginPromotionAsync(
                        cluster,
                        input,
                        prepared with
                        {
                            Plan = prepared.Plan with { Candidate = other },
                        }
                    );
                }
                if (problem.Length > 0)
                {
                    return await UndoAsync(context, cluster, input, outcome.With(problem), prepared);
                }
                step = input with { Plan = prepared!.Plan, PreparedBy = prepared.SeenBy };
            }

            var (promoted, failure) = await context.TryActivityAsync<PromotionResult>(
                DurableNames.PromoteCandidate,
                step
            );
            failure ??= promoted!.Error;
            if (failure.Length == 0)
            {
                return await RepointAsync(context, step, outcome, promoted!.Repointed);
            }

            outcome = outcome.With(failure);
            if (attempt == MaxAttempts || promoted is not { MayTryAnother: true })
            {
                return await UndoAsync(context, cluster, step, outcome, prepared);
            }
            input = input with { FailedCandidates = [.. input.FailedCandidates, step.Plan!.Candidate!.Value] };
        }
    }

    private static async Task<RecoveryOutcome> TakeOverAsync(
        TaskOrchestrationContext context,
        ClusterCalls cluster,
        RecoveryStepInput input,
        RecoveryOutcome outcome,
        OpenRecoveryResult opened
    )
    {
        var step = input with { Plan = opened.SoFar?.Plan };
        if (step.Plan is null)
        {
            var (prepared, problem) = await context.TryActivityAsync<PreparedRecovery>(
                DurableNames.PrepareTakeover,
                input
            );
            outcome = outcome with { Plan = prepared?.Plan };
            problem ??= prepared!.Problem;
            if (problem.Length == 0 && opened.AsksFirst)
            {
                problem = await AskAsync(context, input with { Plan = prepared!.Plan }) ?? "";
            }
            if (problem.Length == 0 && !await BeginPromotionAsync(cluster, input, prepared!))
            {
                problem = Superseded(input);
            }
            if (problem.Length > 0)
            {
                return outcome.With(problem);
            }
            step = input with { Plan = prepared!.Plan, PreparedBy = prepared.SeenBy };
        }

        outcome = outcome with { Plan = step.Plan };
        var (switched, failure) = await context.TryActivityAsync<PromotionResult>(DurableNames.SwitchPrimary, step);
        failure ??= switched!.Error;
        if (failure.Length > 0)
        {
            return outcome.With(failure) with { StaysDemoted = switched?.MayBeWritable ?? true };
        }

        outcome = await RepointAsync(context, step, outcome, switched!.Repointed);
        if (step.Plan!.Steps.All(s => s.Kind != PlanStepKind.RejoinOldPrimary))
        {
            return outcome;
        }
        var (rejoined, trouble) = await context.TryActivityAsync<RejoinReport>(DurableNames.RejoinOldPrimary, step);
        rejoined ??= new RejoinReport(step.Plan.OldPrimary, trouble!, ErrantGtidSet: null);
        await cluster.CallAsync(ClusterOperations.ReportRejoin, rejoined);
        return rejoined.Problem.Length == 0 ? outcome : outcome.With(rejoined.Problem);
    }

    private static async Task<RecoveryOutcome> RepairAsync(
        TaskOrchestrationContext context,
        ClusterCalls cluster,
        RecoveryStepInput input,
        RecoveryOutcome outcome,
        RecoverySoFar? soFar
    )
    {
        var step = input with { Plan = soFar?.Plan };
        if (step.Plan is null)
        {
            var (prepared, problem) = await context.TryActivityAsync<PreparedRecovery>(
                DurableNames.PrepareRepair,
                input
            );
            outcome = outcome with { Plan = prepared?.Plan };
            problem ??= prepared!.Problem;
            // One of two primaries that is stopped has lost its role, and rejoins like any other that has.
            if (
                problem.Length == 0
                && input.Request.Kind == RecoveryKind.DuplicatePrimary
                && !await BeginPromotionAsync(cluster, input, prepared!)
            )
            {
                problem = Superseded(input);
            }
            if (problem.Length > 0)
            {
                return outcome.With(problem);
            }
            step = input with { Plan = prepared!.Plan, PreparedBy = prepared.SeenBy };
        }

        outcome = outcome with { Plan = step.Plan };
        var (repaired, failure) = await context.TryActivityAsync<RepairResult>(DurableNames.ExecuteRepair, step);
        if (failure is not null)
        {
            return outcome.With(failure) with { StaysDemoted = input.Request.Kind == RecoveryKind.DuplicatePrimary };
        }
        return outcome with
        {
            StaysDemoted = repaired!.MayHaveStopped,
            Successor = repaired.IsDone ? step.Plan!.Candidate : null,
            LostReplicas = [.. step.Plan!.LostReplicas.Select(v => v.Instance), .. repaired.Lost],
            Errors = [.. outcome.Errors, .. repaired.Errors],
        };
    }

    // From here on there is a new primary, whatever becomes of the replicas.
    private static async Task<RecoveryOutcome> RepointAsync(
        TaskOrchestrationContext context,
        RecoveryStepInput step,
        RecoveryOutcome outcome,
        RepointResult? repointed = null
    )
    {
        var plan = step.Plan!;
        string? problem = null;
        if (repointed is null)
        {
            (repointed, problem) = await context.TryActivityAsync<RepointResult>(DurableNames.RepointReplicas, step);
        }
        repointed ??= new RepointResult(
            [.. plan.Steps.Where(s => s.Kind == PlanStepKind.Repoint).Select(s => s.Target)],
            [problem!]
        );
        return outcome with
        {
            Successor = plan.Candidate,
            LostReplicas = [.. plan.LostReplicas.Select(v => v.Instance), .. repointed.Lost],
            Errors = [.. outcome.Errors, .. repointed.Errors],
        };
    }

    private static async Task<RecoveryOutcome> UndoAsync(
        TaskOrchestrationContext context,
        ClusterCalls cluster,
        RecoveryStepInput step,
        RecoveryOutcome outcome,
        PreparedRecovery? prepared
    )
    {
        await cluster.CallAsync(ClusterOperations.BeginUndo, step.Ticket.Uid);
        var (undone, problem) = await context.TryActivityAsync<UndoResult>(DurableNames.UndoFailover, step);
        undone ??= new UndoResult(MayHaveSuccessor: true, [problem!]);
        // They rejoin like any other that has lost the role.
        if (undone.Stranded.Count > 0 && step.Plan is { } plan)
        {
            await BeginPromotionAsync(
                cluster,
                step,
                (prepared ?? new PreparedRecovery(plan, OldPrimaryServerId: "", Problem: "")) with
                {
                    Stranded = undone.Stranded,
                }
            );
        }
        return outcome with
        {
            Errors = [.. outcome.Errors, .. undone.Problems],
            StaysDemoted = undone.MayHaveSuccessor || prepared?.SucceededBy is not null,
        };
    }

    // Nothing has been changed yet, so that nothing is to be undone.
    private static async Task<string?> AskAsync(TaskOrchestrationContext context, RecoveryStepInput input)
    {
        var (answer, problem) = await context.TryActivityAsync<ApprovalResult>(DurableNames.AskBeforeRecovery, input);
        return answer is null ? problem : answer.Refusal;
    }

    private static Task<bool> BeginPromotionAsync(
        ClusterCalls cluster,
        RecoveryStepInput input,
        PreparedRecovery prepared
    ) =>
        cluster.CallAsync<bool>(
            ClusterOperations.BeginPromotion,
            new BeginPromotion(
                input.Ticket.Uid,
                prepared.Plan,
                prepared.OldPrimaryServerId,
                [.. input.FailedCandidates.Union(prepared.Stranded)]
            )
            {
                WasLossless = prepared.WasLossless,
            }
        );

    private static string Superseded(RecoveryStepInput input) =>
        $"Recovery {input.Ticket.Uid} was superseded by a newer recovery; nothing was promoted.";
}
