using Ham4Db.Functions.Events;

namespace Ham4Db.Functions.Decisions;

/// <content>Opening, closing and canceling operations on the topology.</content>
public sealed partial class ClusterEntity
{
    /// <summary>Gives the right to operate on the cluster, with a new epoch, or says why not.</summary>
    public async Task<OpenOperationResult> OpenOperation(OpenOperation open)
    {
        if (await WhyNotOpenAsync(open.Order.Uid, state => state.ActiveOperation?.Uid) is { } over)
        {
            return new OpenOperationResult(IsAccepted: false, Epoch: 0, over);
        }
        var (now, refusal) = (Now, (string?)null);
        OperationRecord? abandoned = null;
        var state = await DecideAsync(state =>
        {
            if (IsReplaced(state))
            {
                (refusal, abandoned) = (Replaced, null);
                return state;
            }

            (var opened, refusal, abandoned) = OperationTransitions.Open(state, open, Manager, now);
            return opened;
        });
        await SaveEndedAsync(abandoned);
        if (refusal is not null)
        {
            await RefuseAcceptedAsync(open.Order.Uid, refusal);
            return new OpenOperationResult(IsAccepted: false, state.Epoch, refusal);
        }

        await store.Operations.SaveAsync(state.ActiveOperation!, CancellationToken.None);
        await OpenAcceptedAsync(open.Order.Uid, state.ActiveOperation!.StartedAt);
        State = State with { OperationUid = open.Order.Uid };
        return new OpenOperationResult(IsAccepted: true, state.Epoch, "")
        {
            AsksFirst = await outbox.RequiresApprovalAsync(state.ActiveOperation!),
            RunsPostHooks = RecoveryHooks.Follow(options, state.ActiveOperation!),
        };
    }

    /// <summary>Ends an operation. One that a recovery has ended keeps that end, and tells how far it came.</summary>
    public async Task CloseOperation(OperationOutcome outcome)
    {
        OperationRecord? ended = null;
        await DecideAsync(async state =>
        {
            (var closed, ended) = OperationTransitions.Close(state, outcome, Now);
            return state.ActiveOperation?.Uid == outcome.Uid
                ? closed with
                {
                    Outbox = await outbox.AppendAsync(state, ended!),
                }
                : closed;
        });
        await SaveEndedAsync(ended);
    }

    /// <summary>Ends an operation whose manager is gone. Who asked for it can look how far it came, and ask again.</summary>
    public async Task AbandonOperation(string uid)
    {
        var state = await DecideAsync(state =>
            state.ActiveOperation?.Uid == uid ? OperationGate.Abandon(state, uid, Now) : state
        );
        if (state.LastOperation is { } ended && ended.Uid == uid)
        {
            await SaveEndedAsync(ended);
        }
    }

    /// <summary>Has an operation make no further step. One that is only accepted is not begun at all.</summary>
    /// <returns>Why it is not cancelled; empty when it is.</returns>
    public async Task<string> CancelOperation(CancelOperation cancel)
    {
        var decided = await DecideAsync(state => OperationTransitions.Cancel(state, cancel));
        if (decided.ActiveOperation is { } running && running.Uid == cancel.Uid)
        {
            await store.Operations.SaveAsync(running, CancellationToken.None);
            return "";
        }

        if (decided.ActiveRecovery?.Uid == cancel.Uid)
        {
            return "A running recovery cannot be canceled: that could leave the cluster without a writable primary. It rolls back automatically if it fails.";
        }
        if (
            await store.Accepted.FindAsync(cancel.Uid, CancellationToken.None)
            is not { OpenedAt: null, RefusedAt: null }
        )
        {
            return "It has ended.";
        }
        await RefuseAcceptedAsync(cancel.Uid, $"The operation was canceled by {cancel.Cancel.By} before it began.");
        return "";
    }
}
