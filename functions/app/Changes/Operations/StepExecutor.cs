using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Does one step behind the guard and records it. While it takes its time the right to do so is checked again and again: a recovery must not wait for the step's lock.</summary>
public sealed class StepExecutor(
    EpochSessionFactory guard,
    EngineRegistry engines,
    FleetStore store,
    TimeProvider time,
    RecoveryTimeline timeline,
    ControlInstance control,
    IEnumerable<IOperationStep> actions
)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, IOperationStep> _actions = actions.ToDictionary(a => a.Action);

    /// <summary>Runs a step.</summary>
    /// <exception cref="RecoverySupersededException">Another operator is in charge.</exception>
    public async Task RunAsync(EpochTicket ticket, OperationStep step, CancellationToken cancellationToken)
    {
        if (step.Action == StepAction.Control)
        {
            await timeline.StepAsync(
                ticket,
                step.Action,
                step.Target,
                step.Description,
                () => ControlAsync(ticket, step, cancellationToken),
                cancellationToken
            );
            return;
        }

        await using var target = await guard.OpenAsync(ticket, step.Target, cancellationToken);
        await target.ChangeAsync(
            step.Action,
            step.Description,
            session =>
                WhileInChargeAsync(
                    ticket,
                    stop =>
                        step.Action == StepAction.Writable
                            ? GrantAsync(target, stop)
                            : RunActionAsync(
                                new StepRun(ticket, step, session, engines) { ReconnectAsync = ReconnectAsync },
                                stop
                            ),
                    cancellationToken
                ),
            cancellationToken
        );

        async Task ReconnectAsync(Func<IInstanceSession, Task> change, CancellationToken stop)
        {
            await using var again = await guard.OpenAsync(ticket, step.Target, stop);
            await again.ApplyAsync(change, stop);
        }
    }

    // Outside a protected cluster, the operator may have no replica left and wants commits that do not wait.
    private static async Task GrantAsync(EpochSession target, CancellationToken cancellationToken)
    {
        var state = await target.EnsureInChargeAsync(cancellationToken);
        var isProtected = state.Term is { IsProtected: true } term && term.Key == target.Key;
        var commits = isProtected ? await target.ReadReopeningAsync(cancellationToken) : CommitSettings.Unchanged;
        await WriteAccess.GrantAsync(target, new WriteGrant(commits, EnsureLocksAsync: null), cancellationToken);
    }

    private async Task RunActionAsync(StepRun run, CancellationToken cancellationToken)
    {
        if (await RelayLogConsent.IsGivenAsync(run, cancellationToken))
        {
            run.Session.AllowDiscardingRelayLog();
        }

        await _actions[run.Step.Action].RunAsync(run, cancellationToken);
    }

    private async Task ControlAsync(EpochTicket ticket, OperationStep step, CancellationToken cancellationToken)
    {
        await EpochSession.EnsureInChargeAsync(store, ticket, cancellationToken);
        await WhileInChargeAsync(ticket, stop => control.RunAsync(ticket, step, stop), cancellationToken);
    }

    /// <summary>Whether the operation still has the right to change the cluster.</summary>
    public async Task<bool> IsInChargeAsync(EpochTicket ticket, CancellationToken cancellationToken)
    {
        try
        {
            await EpochSession.EnsureInChargeAsync(store, ticket, cancellationToken);
            return true;
        }
        catch (RecoveryStoppedException)
        {
            return false;
        }
    }

    /// <summary>The user who canceled the operation; null if none has.</summary>
    public async Task<OperationCancel?> FindCancelAsync(EpochTicket ticket, CancellationToken cancellationToken) =>
        (await store.States.GetAsync(ticket.ClusterId, cancellationToken)).ActiveOperation is { } active
        && active.Uid == ticket.Uid
            ? active.Cancel
            : null;

    private async Task WhileInChargeAsync(
        EpochTicket ticket,
        Func<CancellationToken, Task> run,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = run(stop.Token);
        try
        {
            while (await Task.WhenAny(running, Task.Delay(CheckInterval, time, stop.Token)) != running)
            {
                await EpochSession.EnsureInChargeAsync(store, ticket, cancellationToken);
            }
        }
        catch
        {
            await stop.CancelAsync();
            await Task.WhenAny(running);
            throw;
        }

        await stop.CancelAsync();
        await running;
    }
}
