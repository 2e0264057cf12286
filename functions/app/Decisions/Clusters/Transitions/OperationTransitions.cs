using Ham4Db.Core.Operations;

namespace Ham4Db.Functions.Decisions;

/// <summary>What an operation changes in a cluster's state. Operations share the epoch with recoveries, and a recovery goes first. Pure.</summary>
internal static class OperationTransitions
{
    /// <summary>Opens an operation under a new epoch, or says why not; ends one that was left open.</summary>
    public static (ClusterState State, string? Refusal, OperationRecord? Abandoned) Open(
        ClusterState state,
        OpenOperation open,
        DecidingManager manager,
        DateTimeOffset now
    )
    {
        if (state.ActiveOperation?.Uid == open.Order.Uid)
        {
            return (state, null, null);
        }
        var before = state.ActiveOperation;
        state = OperationGate.Abandon(state, manager.Opened.OperationUid, now);
        var abandoned = before is not null && state.ActiveOperation is null ? state.LastOperation : null;
        if (OperationGate.Refuse(state) is { } refusal)
        {
            return (state, refusal, abandoned);
        }
        var opened = state with
        {
            Epoch = state.Epoch + 1,
            ActiveOperation = Record(open, state.Epoch + 1),
            Work = manager.IsShared ? new ManagerWork(open.Order.Uid, manager.Name) : null,
        };

        // The reconciler stops a donor's writes only for its copy, so they are owed to it before that happens.
        var request = open.Order.Request;
        var mayStopWrites = request.Kind == OperationKind.Reconcile && state.IsDonor(request.Instance);
        return (mayStopWrites ? UnfinishedTransitions.Owe(opened, request.Instance, now) : opened, null, abandoned);
    }

    /// <summary>Ends the active operation, or adds to the last one how far it came.</summary>
    public static (ClusterState State, OperationRecord? Ended) Close(
        ClusterState state,
        OperationOutcome outcome,
        DateTimeOffset now
    )
    {
        if (state.ActiveOperation is { } active && active.Uid == outcome.Uid)
        {
            var ended = active.Ended(outcome, now);
            return (UnfinishedTransitions.AfterOperation(state, ended), ended);
        }

        if (state.LastOperation is not { } last || last.Uid != outcome.Uid)
        {
            return (state, null);
        }
        var completed = last with
        {
            Plan = outcome.Plan ?? last.Plan,
            Done = outcome.Done,
            Errors = [.. last.Errors.Union(outcome.Errors)],
        };
        return (state with { LastOperation = completed }, completed);
    }

    /// <summary>Marks the active operation as cancelled.</summary>
    public static ClusterState Cancel(ClusterState state, CancelOperation cancel) =>
        state.ActiveOperation is { Cancel: null } active && active.Uid == cancel.Uid
            ? state with
            {
                ActiveOperation = active with { Cancel = cancel.Cancel },
            }
            : state;

    private static OperationRecord Record(OpenOperation open, long epoch) =>
        new()
        {
            Uid = open.Order.Uid,
            Request = open.Order.Request,
            ClusterName = open.Order.ClusterName,
            ClusterAlias = open.Order.ClusterAlias,
            Epoch = epoch,
            Actor = open.Order.Actor,
            StartedAt = open.At,
        };
}
