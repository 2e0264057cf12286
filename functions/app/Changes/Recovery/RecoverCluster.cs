using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// The only way in which a cluster is recovered or gets another primary. Its instance id is derived from the cluster's,
/// so that it runs once at a time.
/// </summary>
public static class RecoverCluster
{
    /// <summary>Instance id of the recovery of a cluster.</summary>
    public static string InstanceId(string clusterId, int generation = 0) =>
        "recover:" + new DurableKey(clusterId, generation);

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

        var input = new RecoveryStepInput(new EpochTicket(request.ClusterId, uid, opened.Epoch), request);
        var run = new RecoveryRun(context, cluster);
        var outcome = await ExecuteAsync(run, input, opened);
        if (opened.RunsPostHooks)
        {
            outcome = await run.RunPostHooksAsync(input, outcome, isFinal: true);
        }

        if (outcome.IsSuccessful)
        {
            outcome = await run.VerifyAsync(input, outcome);
        }

        await cluster.CallAsync(ClusterOperations.CloseRecovery, outcome);
        return outcome;
    }

    private static async Task<RecoveryOutcome> ExecuteAsync(
        RecoveryRun run,
        RecoveryStepInput input,
        OpenRecoveryResult opened
    )
    {
        var outcome = new RecoveryOutcome { Uid = input.Ticket.Uid, WasAttempted = true };

        // A takeover asks the webhooks later, when its successor is known.
        if (input.Request.Kind == RecoveryKind.PlannedTakeover)
        {
            return await SwitchOverAsync(run, input, outcome, opened);
        }

        if (opened is { AsksFirst: true, SoFar: null })
        {
            var approval = await run.AskAsync(input);
            if (!approval.IsDone)
            {
                return outcome.With(approval.Reason);
            }
        }

        if (opened.HoldsElections && input.Request.Kind is RecoveryKind.DeadPrimary or RecoveryKind.ReadOnlyPrimary)
        {
            var (result, _) = opened.RunsPreHooks
                ? await run.StepAsync<HookReport>(DurableNames.RunPreHooks, input)
                : (StepResult.Done, null);
            return result.IsDone ? await run.ElectAsync(input, outcome) : outcome.With(result.Reason);
        }

        return input.Request.Kind == RecoveryKind.DeadPrimary
            ? await new FailoverFlow(run, input, outcome).RunAsync(opened.SoFar)
            : await RepairAsync(run, input, outcome, opened);
    }

    private static async Task<RecoveryOutcome> SwitchOverAsync(
        RecoveryRun run,
        RecoveryStepInput input,
        RecoveryOutcome outcome,
        OpenRecoveryResult opened
    )
    {
        var step = input with { Plan = opened.SoFar?.Plan, HasInheritedPlan = true };
        if (step.Plan is null)
        {
            var (result, prepared) = await run.StepAsync<PreparedRecovery>(DurableNames.PrepareSwitchover, input);
            if (result.IsDone && opened.AsksFirst)
            {
                result = await run.AskAsync(input with { Plan = prepared!.Plan });
            }

            if (result.IsDone && opened.RunsPreHooks)
            {
                (result, prepared) = await run.RunPreHooksAsync(DurableNames.PrepareSwitchover, input, prepared!);
            }

            if (result.IsDone)
            {
                result = await run.DemoteAsync(input, prepared!);
            }

            if (!result.IsDone)
            {
                return outcome.With(result.Reason) with { Plan = prepared?.Plan };
            }

            step = input with { Plan = prepared!.Plan, PreparedBy = prepared.SeenBy };
        }

        outcome = outcome with { Plan = step.Plan };
        if (opened.HoldsElections)
        {
            return await run.ElectAsync(step, outcome);
        }

        var (switched, promotion) = await run.StepAsync<PromotionResult>(DurableNames.SwitchPrimary, step);
        if (!switched.IsDone)
        {
            var isInDoubt = switched.Outcome == StepOutcome.Unknown;
            return outcome.With(switched.Reason) with
            {
                StaysDemoted = isInDoubt,
                IsInDoubt = isInDoubt,
                Stranded = promotion is { IsStranded: true } ? [step.Plan!.Candidate!.Value] : [],
            };
        }

        outcome = await run.RepointAsync(step, outcome, promotion!.Repointed);
        outcome = outcome with
        {
            Plan = step.Plan!.WithFinalSet(promotion.FinalGtidSet),
            PromotedAtXid = promotion.PromotedAtXid,
        };
        if (promotion.PossibleLoss is { } doubt)
        {
            var loss = step.Plan!.Loss with { Verdict = LossVerdict.Possible, Description = doubt };
            outcome = outcome.With(doubt) with { Plan = outcome.Plan with { Loss = loss } };
        }

        // A hook that moves the clients must not wait for the old primary to rejoin.
        if (opened.RunsPostHooks)
        {
            outcome = await run.RunPostHooksAsync(input, outcome, isFinal: false);
        }

        var rejoins = step.Plan!.Steps.Any(s => s.Kind == PlanStepKind.RejoinOldPrimary);
        return rejoins ? await RejoinAsync(run, step, outcome, promotion.Rejoined) : outcome;
    }

    private static async Task<RecoveryOutcome> RejoinAsync(
        RecoveryRun run,
        RecoveryStepInput step,
        RecoveryOutcome outcome,
        RejoinReport? report
    )
    {
        if (report is null)
        {
            (var result, report) = await run.StepAsync<RejoinReport>(DurableNames.RejoinOldPrimary, step);
            report ??= new RejoinReport(step.Plan!.OldPrimary, result.Reason, ErrantGtidSet: null);
        }

        await run.Cluster.CallAsync(ClusterOperations.ReportRejoin, report);
        return report.HasRejoined() ? outcome : outcome.With(report.Problem);
    }

    private static async Task<RecoveryOutcome> RepairAsync(
        RecoveryRun run,
        RecoveryStepInput input,
        RecoveryOutcome outcome,
        OpenRecoveryResult opened
    )
    {
        // Of two primaries, the one that is stopped loses its role and rejoins like any former primary.
        var demotes = input.Request.Kind == RecoveryKind.DuplicatePrimary;
        var step = input with { Plan = opened.SoFar?.Plan };
        if (step.Plan is null)
        {
            var (result, prepared) = await run.StepAsync<PreparedRecovery>(DurableNames.PrepareRepair, input);
            if (result.IsDone && opened.RunsPreHooks)
            {
                (result, prepared) = await run.RunPreHooksAsync(DurableNames.PrepareRepair, input, prepared!);
            }

            if (result.IsDone && demotes)
            {
                result = await run.DemoteAsync(input, prepared!);
            }

            if (!result.IsDone)
            {
                return outcome.With(result.Reason) with { Plan = prepared?.Plan };
            }

            step = input with { Plan = prepared!.Plan, PreparedBy = prepared.SeenBy };
        }

        outcome = outcome with { Plan = step.Plan };
        var (executed, repaired) = await run.StepAsync<RepairResult>(DurableNames.ExecuteRepair, step);
        if (repaired is null)
        {
            return outcome.With(executed.Reason) with { StaysDemoted = demotes };
        }

        return outcome with
        {
            StaysDemoted = repaired.MayHaveStopped,
            Successor = repaired.IsDone ? step.Plan!.Candidate : null,
            LostReplicas = [.. step.Plan!.LostReplicas.Select(v => v.Instance), .. repaired.Lost],
            Errors = [.. outcome.Errors, .. repaired.Errors],
        };
    }
}
