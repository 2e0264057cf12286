using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Lets the old primary's agent end the write stop if this manager dies, hangs or is cut off. Only a protected cluster
/// gets that, because there a primary that is reopened by mistake cannot commit without its replicas.
/// </summary>
public sealed class AgentUndo(EngineRegistry engines, FleetStore store, BackgroundTasks background, TimeProvider time)
{
    // A manager that fails at once leaves enough of the budget to restart PostgreSQL.
    private const double FirstShareOfBudget = 0.5;

    // A manager that lives extends the timer to just after its own undo.
    private const double ShareOfBudget = 0.9;
    private static readonly TimeSpan ExtendAfter = TimeSpan.FromSeconds(1.25);

    // An agent starts a timer up to 2 s late, and acts on it up to 2 s late.
    private static readonly TimeSpan Lateness = TimeSpan.FromSeconds(4);

    /// <summary>
    /// Whether the timer runs until the request that promotes. An openGauss candidate would not show that a recorded
    /// promotion was called off, so its timer ends before that record.
    /// </summary>
    internal static bool LastsUntilPromotion(WriteStopOrder? timer) =>
        timer is { Primary.Engine: not DatabaseEngine.OpenGauss };

    /// <summary>Starts the timer.</summary>
    /// <param name="switchover">The switchover, before its write stop.</param>
    /// <param name="areWritesStopped">An earlier run has stopped them, and may have a timer.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>What to cancel before the promotion; null if the switchover proceeds without a timer.</returns>
    internal async Task<WriteStopOrder?> StartAsync(
        Switchover switchover,
        bool areWritesStopped,
        CancellationToken cancellationToken
    )
    {
        var state = await store.States.GetAsync(switchover.Ticket.ClusterId, cancellationToken);
        if (state.Term is not { IsProtected: true } || FindTimer(switchover.Input) is not { } timer)
        {
            return null;
        }

        WriteStopOrder? order;
        try
        {
            order = await RequestOrderAsync(timer, switchover.Input, cancellationToken);
        }
        catch (Exception exception) when (IsExpected(exception) && !areWritesStopped && !switchover.ShutsDown)
        {
            // An agent that cannot be reached must not prevent the switchover away from its host,
            // unless the write stop itself needs that agent.
            await OutwaitEarlierTimerAsync(state, switchover.Plan.OldPrimary, cancellationToken);
            return null;
        }

        return order is null ? null : await StartTimerAsync(timer, order, switchover, cancellationToken);
    }

    /// <summary>Throws unless the old primary stays closed from here on.</summary>
    internal Task CancelAsync(WriteStopOrder? order, CancellationToken cancellationToken) =>
        order is null
            ? Task.CompletedTask
            : engines.For(order.Primary).Control!.WriteStopTimer.CancelAsync(order, cancellationToken);

    /// <summary>Throws soon if the old primary's agent is silent, because a failover may be waiting for the undo to end.</summary>
    internal async Task EnsureReachedAsync(RecoveryStepInput input)
    {
        if (FindTimer(input) is { } timer)
        {
            await RequestOrderAsync(timer, input, CancellationToken.None);
        }
    }

    /// <summary>Cancels any timer of a switchover that a manager has undone, so that it overrides no later command.</summary>
    internal async Task DismissAsync(RecoveryStepInput input)
    {
        try
        {
            if (FindTimer(input) is { } timer)
            {
                await CancelAsync(
                    await RequestOrderAsync(timer, input, CancellationToken.None),
                    CancellationToken.None
                );
            }
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            // The timer then repeats the undo, unless the agent learns of a newer epoch.
        }
    }

    private static bool IsExpected(Exception exception) =>
        exception is InstanceUnreachableException or InstanceOperationException;

    private static async Task<WriteStopOrder?> RequestOrderAsync(
        IWriteStopTimer timer,
        RecoveryStepInput input,
        CancellationToken cancellationToken
    )
    {
        var primary = input.Plan!.OldPrimary;
        return await timer.RequestTicketAsync(primary, cancellationToken) is { } ticket
            ? new(primary, input.Ticket.Uid, input.Ticket.Epoch, ticket)
            : null;
    }

    // Both tickets precede the write stop, so canceling the later one ends either timer, and exposes an agent's restart.
    private async Task<WriteStopOrder> StartTimerAsync(
        IWriteStopTimer timer,
        WriteStopOrder first,
        Switchover switchover,
        CancellationToken cancellationToken
    )
    {
        var (early, late) = (switchover.Budget * FirstShareOfBudget, switchover.Budget * ShareOfBudget);
        var later =
            early >= ExtendAfter * 2 ? await RequestOrderAsync(timer, switchover.Input, cancellationToken) : null;
        var extensionDue = Task.Delay(ExtendAfter, time, CancellationToken.None);
        await timer.StartAsync(first, later is null ? late : early, cancellationToken);
        if (later is not null)
        {
            background.Observe(ExtendAsync(later));
        }
        return later ?? first;

        async Task ExtendAsync(WriteStopOrder order)
        {
            await extensionDue;
            try
            {
                // The agent ignores this after a cancellation.
                await timer.StartAsync(order, late - ExtendAfter, CancellationToken.None);
            }
            catch (Exception exception) when (IsExpected(exception))
            {
                // The first timer stands, and the switchover is undone if that expires.
            }
        }
    }

    // The agent cannot lift the commit block of a PostgreSQL primary that keeps running.
    private IWriteStopTimer? FindTimer(RecoveryStepInput input) =>
        input.Plan is { OldPrimary.Engine: not DatabaseEngine.PostgreSql } or { Switchover.ShutsDown: true }
            ? engines.For(input.Plan.OldPrimary).Control?.WriteStopTimer
            : null;

    // Clients still write during this wait.
    private Task OutwaitEarlierTimerAsync(
        ClusterState state,
        InstanceKey primary,
        CancellationToken cancellationToken
    ) =>
        state.LastRecovery?.Plan is { Switchover: { } earlier } plan && plan.OldPrimary == primary
            ? Task.Delay(TimeSpan.FromMilliseconds(earlier.BudgetMilliseconds) + Lateness, time, cancellationToken)
            : Task.CompletedTask;
}
