using Ham4Db.Core.Operations;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Executes the plan of an operation, stage by stage.</summary>
public sealed class ExecuteOperation(
    OperationPlanning planning,
    StepExecutor executor,
    FleetStore store,
    AgentTerms terms,
    Ham4DbOptions options
)
{
    /// <summary>Runs the activity. Run twice, each step finds what is done already and does the rest.</summary>
    [Function(DurableNames.ExecuteOperation)]
    public async Task<ExecutionResult> RunAsync([ActivityTrigger] OperationStepInput input, FunctionContext context)
    {
        var (plan, cancellationToken) = (input.Plan!, context.CancellationToken);
        var begun = (await store.Steps.ListAsync(input.Ticket.Uid, cancellationToken))
            .Where(s => s.Target is not null)
            .Select(s => s.Target!.Value)
            .ToHashSet();
        // Once something has begun the cluster looks different, and each step looks at its own instance.
        if (begun.Count == 0 && await WhyNotAsync(plan, cancellationToken) is { } reason)
        {
            return new ExecutionResult(OperationStatus.Refused, [], [reason]);
        }

        await store.Accepted.ChangeAsync(
            input.Ticket.Uid,
            accepted => accepted with { PlannedSteps = plan.Steps.Count },
            cancellationToken
        );
        await TellAgentsAsync(plan.Request, cancellationToken);
        var run = new PlanRun(input.Ticket, plan, executor, options.MaxConcurrentReplicaOperations, begun);
        return await run.RunAsync(cancellationToken);
    }

    // It was planned a moment ago, unless the process died in between.
    private async Task<string?> WhyNotAsync(OperationPlan plan, CancellationToken cancellationToken)
    {
        var now = await planning.PlanAsync(plan.Request, cancellationToken);
        if (!now.IsExecutable)
        {
            return $"The cluster has changed since this was planned. {string.Join(' ', now.Refusals)} Nothing was changed.";
        }
        return now.Steps.Select(Essence).SequenceEqual(plan.Steps.Select(Essence))
            ? null
            : "The cluster has changed since this was planned, and other steps would be needed now. Nothing was changed: submit the request again.";

        static (int, string, InstanceKey, InstanceKey?, InstanceKey?, string) Essence(OperationStep s) =>
            (s.Stage, s.Action, s.Target, s.From, s.Source, s.Value);
    }

    // If the store is lost during a repair, only the agents can show that no operator has stopped the replica or the writes.
    private async Task TellAgentsAsync(OperationRequest request, CancellationToken cancellationToken)
    {
        var state = await store.States.GetAsync(request.ClusterId, cancellationToken);
        if (
            store.DetachedSince is null
            && state.Term is { IsProtected: true }
            && (TermCopy.IsBeingRepaired(state, request.Instance) || state.Term.OwedSince is not null)
        )
        {
            await terms.SaveAsync(request.ClusterId, state, TermCopy.MembersOf(state), AgentTerms.ReadTimeout);
        }
    }
}
