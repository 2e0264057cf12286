using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Events;

/// <summary>Asks webhooks for approval. An activity that runs twice asks twice, with the same event id.</summary>
public sealed class ApprovalActivities(ApprovalWebhooks approvals, HookEvents hooks, FleetStore store)
{
    /// <summary>Before a recovery changes anything.</summary>
    [Function(DurableNames.AskBeforeRecovery)]
    public async Task<ApprovalResult> BeforeRecoveryAsync(
        [ActivityTrigger] RecoveryStepInput input,
        FunctionContext context
    )
    {
        var cancellationToken = context.CancellationToken;
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        if (state.ActiveRecovery is not { } recovery || recovery.Uid != input.Ticket.Uid)
        {
            return new ApprovalResult(
                $"Recovery {input.Ticket.Uid} was superseded by a newer recovery; nothing was changed."
            );
        }
        return await approvals.AskAsync(
            await hooks.BeforeAsync(recovery, input.Plan, state, cancellationToken),
            input.Ticket,
            cancellationToken
        );
    }

    /// <summary>Before a replica and its source change places.</summary>
    [Function(DurableNames.AskBeforeOperation)]
    public async Task<ApprovalResult> BeforeOperationAsync(
        [ActivityTrigger] OperationStepInput input,
        FunctionContext context
    )
    {
        var cancellationToken = context.CancellationToken;
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        if (state.ActiveOperation is not { } operation || operation.Uid != input.Ticket.Uid)
        {
            return new ApprovalResult(
                $"Operation {input.Ticket.Uid} was superseded by a newer recovery or operation; nothing was changed."
            );
        }
        var hook = await hooks.OfAsync(
            HookPoint.PreTakePrimary,
            operation with
            {
                Plan = input.Plan,
            },
            state,
            cancellationToken
        );
        return await approvals.AskAsync(hook, input.Ticket, cancellationToken);
    }
}
