using Ham4Db.Functions.Recovery;
using Ham4Db.Functions.Store;
using Ham4Db.Functions.Webhooks.Events;

namespace Ham4Db.Functions.Webhooks;

/// <summary>Asks webhooks before a recovery changes anything.</summary>
public sealed class AskBeforeRecovery(ApprovalWebhooks asker, HookEvents hooks, FleetStore store)
{
    /// <summary>Runs the activity. Run twice, they are asked twice about one id.</summary>
    [Function(DurableNames.AskBeforeRecovery)]
    public async Task<ApprovalResult> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        var state = await store.States.GetAsync(input.Ticket.ClusterId, cancellationToken);
        if (state.ActiveRecovery is not { } recovery || recovery.Uid != input.Ticket.Uid)
            return new ApprovalResult($"Recovery {input.Ticket.Uid} was superseded by a newer recovery; nothing was changed.");
        return await asker.AskAsync(await hooks.BeforeAsync(recovery, input.Plan, state, cancellationToken), input.Ticket, cancellationToken);
    }
}
