using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Work;

/// <summary>Runs the current step of a rolling restart and records its outcome. Every step can be repeated.</summary>
internal sealed class RestartDriver(
    RestartChecks checks,
    ServerRestart server,
    Recoveries recoveries,
    OperationRunner operations,
    Audit audit,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time,
    Random random
)
{
    public const string AuditKind = "rolling-restart";

    /// <returns>Whether another step follows.</returns>
    public async Task<bool> AdvanceAsync(
        RestartTicket ticket,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var restart = await store.Restarts.FindAsync(ticket.ClusterId, cancellationToken);
        if (restart is not { State: RestartState.Running } || restart.Runner != ticket.Runner)
        {
            return false;
        }

        var timeout = TimeSpan.FromSeconds(options.RollingRestartTimeoutSeconds);
        var run = new RestartRun(restart, new Caller(restart.Actor, client), store, timeout, time, cancellationToken);
        try
        {
            await run.SaveAsync(now => now with { IsStepBegun = true });
            await RunStepAsync(run);
        }
        catch (RecoveryStoppedException)
        {
            // The next call reads the record again.
            return true;
        }
        catch (Exception exception) when (exception is not (OperationCanceledException or StoreUnavailableException))
        {
            // A server that is left down must show in the health verdict.
            await server.EndDowntimeAsync(run);
            await run.SaveAsync(now => now with { State = RestartState.Failed, Message = exception.Message });
        }

        var message = $"Step {run.Step.Action} has ended. State: {run.Restart.State}. {run.Restart.Message}";
        await audit.WriteAsync(AuditKind, ticket.ClusterId, run.Step.Instance, run.Caller, message.TrimEnd());
        return run.Restart.State == RestartState.Running;
    }

    private static RollingRestart MoveBy(RollingRestart restart, int steps) =>
        restart with
        {
            Completed = restart.Completed + steps,
            IsStepBegun = false,
            Message = "",
            State = restart.Completed + steps == restart.Steps.Count ? RestartState.Succeeded : RestartState.Running,
        };

    private static async Task CompleteAsync(RestartRun run, Task step)
    {
        await step;
        await run.SaveAsync(now => MoveBy(now, 1));
    }

    private Task RunStepAsync(RestartRun run) =>
        run.Step.Action switch
        {
            RestartAction.Check => CheckAsync(run),
            RestartAction.Switchover => SwitchOverAsync(run),
            RestartAction.Stop => CompleteAsync(run, server.StopAsync(run)),
            RestartAction.Hook => CompleteAsync(run, server.RunHooksAsync(run)),
            RestartAction.Start => CompleteAsync(run, server.StartAsync(run)),
            _ => CompleteAsync(run, server.ResumeAsync(run)),
        };

    // Only this step honors a cancellation, so that none leaves a server down.
    private async Task CheckAsync(RestartRun run)
    {
        await run.RepeatAsync(async () =>
        {
            var view = await checks.ProbeAsync(run.Restart, run.Cancellation);
            if (run.Restart.IsCancelRequested)
            {
                return null;
            }

            // The configuration may have changed since the plan.
            var problem = await checks.FindProblemAsync(view, run.Cancellation);
            var stopsNext =
                run.Restart.Steps.ElementAtOrDefault(run.Restart.Completed + 1) is { Action: RestartAction.Stop };
            return problem is null && stopsNext
                ? await checks.CheckStartAsync(view.Topology, run.Step.Instance, run.Cancellation)
                : problem;
        });
        await run.SaveAsync(now =>
            now.IsCancelRequested ? now with { State = RestartState.Cancelled, Message = "" } : MoveBy(now, 1)
        );
    }

    private async Task SwitchOverAsync(RestartRun run)
    {
        var uid = run.Restart.SwitchoverUid;
        var accepted = await store.Accepted.FindAsync(uid, run.Cancellation);
        if (accepted is null)
        {
            var view = await checks.ProbeAsync(run.Restart, run.Cancellation);
            accepted = await recoveries.SwitchOverAsync(
                view.Record,
                designated: null,
                isAutomatic: true,
                budgetMilliseconds: null,
                run.Caller,
                run.Cancellation
            );
        }

        await recoveries.StartAsync(accepted, uid, run.Caller, run.Cancellation);
        var result = await operations.WaitAsync(uid, limit: null, run.Caller.Client, run.Cancellation);
        if (result?.Recovery?.Successor is { } successor)
        {
            await run.SaveAsync(now => MoveBy(now, 1) with { Primary = successor });
        }
        else if (run.WasInterrupted)
        {
            // A switchover whose manager stopped may be undone. It is tried again after another health check.
            await run.SaveAsync(now => MoveBy(now, -1) with { SwitchoverUid = random.NewId() });
        }
        else
        {
            throw OperationException.Refused($"The switchover failed. {string.Join(' ', result?.Errors ?? [])}");
        }
    }
}
