using Ham4Db.Core.Operations;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;

namespace Ham4Db.Functions.Changes;

/// <summary>Runs one operation on a cluster's topology. Its instance id is that of the cluster, so that it runs once at a time.</summary>
public static class OperateCluster
{
    /// <summary>Instance id of the operation of a cluster.</summary>
    public static string InstanceId(string clusterId, int generation = 0) =>
        "operate:" + new DurableKey(clusterId, generation);

    /// <summary>Opens the operation, plans, executes the plan, closes the operation.</summary>
    [Function(DurableNames.OperateCluster)]
    public static async Task<OperationOutcome> RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var order = context.GetInput<OperationOrder>()!;
        var cluster = new ClusterCalls(context, order.Request.ClusterId);
        var open = new OpenOperation(order, new DateTimeOffset(context.CurrentUtcDateTime, TimeSpan.Zero));
        var opened = await cluster.CallAsync<OpenOperationResult>(ClusterOperations.OpenOperation, open);
        if (!opened.IsAccepted)
        {
            return new OperationOutcome { Errors = [opened.Reason], IsConflict = true };
        }

        var input = new OperationStepInput(new EpochTicket(order.Request.ClusterId, order.Uid, opened.Epoch), order);
        var outcome = await OperateAsync(context, input, opened.AsksFirst);
        if (opened.RunsPostHooks && outcome.Status is OperationStatus.Succeeded or OperationStatus.PartlySucceeded)
        {
            outcome = await RunHooksAsync(context, input with { Plan = outcome.Plan }, outcome);
        }

        await cluster.CallAsync(ClusterOperations.CloseOperation, outcome);
        return outcome;
    }

    private static async Task<OperationOutcome> OperateAsync(
        TaskOrchestrationContext context,
        OperationStepInput input,
        bool asksFirst
    )
    {
        var outcome = new OperationOutcome { Uid = input.Ticket.Uid };
        var (plan, problem) = await context.TryActivityAsync<OperationPlan>(DurableNames.PrepareOperation, input);
        if (plan is null)
        {
            return outcome with { Status = OperationStatus.Failed, Errors = [problem!] };
        }
        outcome = outcome with { Plan = plan };
        if (!plan.IsExecutable)
        {
            return outcome with { Errors = plan.Refusals };
        }

        if (asksFirst)
        {
            var (answer, trouble) = await context.TryActivityAsync<ApprovalResult>(
                DurableNames.AskBeforeOperation,
                input with
                {
                    Plan = plan,
                }
            );
            if ((answer is null ? trouble : answer.Refusal) is { } refusal)
            {
                return outcome with { Errors = [refusal] };
            }
        }

        var (result, failure) = await context.TryActivityAsync<ExecutionResult>(
            DurableNames.ExecuteOperation,
            input with
            {
                Plan = plan,
            }
        );
        return result is null
            ? outcome with
            {
                Status = OperationStatus.Failed,
                Errors = [failure!],
            }
            : outcome with
            {
                Status = result.Status,
                Done = result.Done,
                Errors = result.Errors,
            };
    }

    private static async Task<OperationOutcome> RunHooksAsync(
        TaskOrchestrationContext context,
        OperationStepInput input,
        OperationOutcome outcome
    )
    {
        var (report, problem) = await context.TryActivityAsync<HookReport>(DurableNames.RunOperationHooks, input);
        var failures = report?.Failures ?? [$"The hooks may not have run: {problem}"];
        return failures.Count == 0
            ? outcome
            : outcome with
            {
                Status = OperationStatus.PartlySucceeded,
                Errors = [.. outcome.Errors, .. failures],
            };
    }
}
