using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;

namespace Ham4Db.Functions.Changes;

/// <summary>The calls that the orchestrations of all kinds of recovery share. Like them, it is deterministic.</summary>
internal sealed class RecoveryRun(TaskOrchestrationContext context, ClusterCalls cluster)
{
    /// <summary>The cluster's entity.</summary>
    public ClusterCalls Cluster => cluster;

    /// <summary>Runs an activity. One that throws may have done any part of its work, so its outcome is unknown.</summary>
    public async Task<(StepResult Result, T? Report)> StepAsync<T>(string activity, RecoveryStepInput input)
        where T : class
    {
        var (report, problem) = await context.TryActivityAsync<T>(activity, input);
        var result = report switch
        {
            null => StepResult.Unknown(problem ?? $"{activity} returned nothing."),
            IStepReport step => step.ToResult(),
            _ => StepResult.Done,
        };
        return (result, report);
    }

    /// <summary>Asks the webhooks that must approve the recovery.</summary>
    public async Task<StepResult> AskAsync(RecoveryStepInput input)
    {
        var (result, answer) = await StepAsync<ApprovalResult>(DurableNames.AskBeforeRecovery, input);
        return answer?.Refusal is { } refusal ? StepResult.NotDone(refusal) : result;
    }

    /// <summary>Runs the pre-hooks and then prepares again, because hooks take time and can change the servers.</summary>
    public async Task<(StepResult Result, PreparedRecovery? Report)> RunPreHooksAsync(
        string prepare,
        RecoveryStepInput input,
        PreparedRecovery prepared
    )
    {
        var (result, _) = await StepAsync<HookReport>(DurableNames.RunPreHooks, input with { Plan = prepared.Plan });
        if (!result.IsDone)
        {
            return (result, prepared);
        }

        // The hooks of a switchover were given its successor, which therefore must not change.
        var request =
            input.Request.Kind == RecoveryKind.PlannedTakeover
                ? input.Request with
                {
                    Designated = prepared.Plan.Candidate,
                }
                : input.Request;
        return await StepAsync<PreparedRecovery>(prepare, input with { Request = request });
    }

    /// <summary>Runs the post-hooks. A failure undoes nothing, and makes a successful recovery a degraded one.</summary>
    public async Task<RecoveryOutcome> RunPostHooksAsync(RecoveryStepInput input, RecoveryOutcome outcome, bool isFinal)
    {
        var hooks = new PostHookInput(input.Ticket, outcome with { Plan = null }, isFinal);
        var (report, problem) = await context.TryActivityAsync<HookReport>(DurableNames.RunPostHooks, hooks);
        var failures = report?.Failures ?? [$"The hooks may not have run: {problem}"];
        return outcome with { Errors = [.. outcome.Errors.Union(failures)] };
    }

    /// <summary>Lets the agents elect a primary. If the activity fails, the monitor finishes whatever it has begun.</summary>
    public async Task<RecoveryOutcome> ElectAsync(RecoveryStepInput input, RecoveryOutcome outcome)
    {
        var (result, elected) = await StepAsync<RecoveryOutcome>(DurableNames.ElectPrimary, input);
        return elected ?? outcome.With(result.Reason);
    }

    /// <summary>Records the plan and demotes the old primary, which is from now on fenced wherever it appears.</summary>
    public async Task<StepResult> DemoteAsync(RecoveryStepInput input, PreparedRecovery prepared)
    {
        var begin = new BeginPromotion(
            input.Ticket.Uid,
            prepared.Plan,
            prepared.OldPrimaryServerId,
            [.. input.FailedCandidates.Union(prepared.Stranded)]
        )
        {
            WasLossless = prepared.WasLossless,
            IsUnfenced = prepared.IsUnfenced,
            Desired = prepared.Desired,
        };
        var isInCharge = await cluster.CallAsync<bool>(ClusterOperations.BeginPromotion, begin);
        return isInCharge
            ? StepResult.Done
            : StepResult.NotDone(
                $"Recovery {input.Ticket.Uid} was superseded by a newer recovery; nothing was promoted."
            );
    }

    /// <summary>Completes a promotion. The cluster has its new primary, whatever becomes of the replicas.</summary>
    public async Task<RecoveryOutcome> RepointAsync(
        RecoveryStepInput step,
        RecoveryOutcome outcome,
        RepointResult? repointed
    )
    {
        var plan = step.Plan!;
        if (repointed is null)
        {
            var (result, report) = await StepAsync<RepointResult>(DurableNames.RepointReplicas, step);
            var replicas = plan.Steps.Where(s => s.Kind == PlanStepKind.Repoint).Select(s => s.Target);
            repointed = report ?? new RepointResult([.. replicas], [result.Reason]);
        }

        return outcome with
        {
            Successor = plan.Candidate,
            LostReplicas = [.. plan.LostReplicas.Select(v => v.Instance), .. repointed.Lost],
            Errors = [.. outcome.Errors, .. repointed.Errors],
        };
    }

    /// <summary>Adds to the outcome whatever keeps clients from committing on the primary as desired.</summary>
    public async Task<RecoveryOutcome> VerifyAsync(RecoveryStepInput input, RecoveryOutcome outcome)
    {
        var step = input with { Plan = outcome.Plan };
        var (result, verified) = await StepAsync<VerificationResult>(DurableNames.VerifyCommit, step);
        var missing = verified?.Missing ?? [$"No commit could be verified: {result.Reason}"];
        return outcome with { Errors = [.. outcome.Errors, .. missing] };
    }
}
