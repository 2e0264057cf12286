using Ham4Db.Functions.Operations;
using Ham4Db.Functions.Store;
using Ham4Db.Functions.Webhooks.Events;

namespace Ham4Db.Functions.Webhooks;

/// <summary>Asks webhooks before a replica and its source change places.</summary>
public sealed class AskBeforeOperation(ApprovalWebhooks asker, HookEvents hooks, FleetStore store)
{
    /// <summary>Runs the activity. Run twice, they are asked twice about one id.</summary>
    [Function(DurableNames.AskBeforeOperation)]
    public async Task<ApprovalResult> RunAsync([ActivityTrigger] OperationStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        if (state.ActiveOperation is not { } operation || operation.Uid != input.Ticket.Uid)
            return new ApprovalResult($"Operation {input.Ticket.Uid} was superseded by a newer recovery or operation; nothing was changed.");
        var hook = await hooks.OfAsync(HookPoint.PreTakePrimary, operation with { Plan = input.Plan }, state, cancellationToken);
        return await asker.AskAsync(hook, input.Ticket, cancellationToken);
    }
}
