using Ham4Db.Core.Health;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Work;

/// <summary>Runs the current step of a rolling restart and records its outcome. Every step can be repeated.</summary>
internal sealed class RestartDriver(
    RestartChecks checks,
    ServerRestart server,
    WorkSwitchover switchovers,
    Audit audit,
    Ham4DbOptions options,
    TimeProvider time,
    Random random
) : IWorkDriver<RollingRestart>
{
    public const string AuditKind = "rolling-restart";

    public async Task<TimeSpan> AdvanceAsync(WorkStep<RollingRestart> step)
    {
        var run = new RestartRun(step, TimeSpan.FromSeconds(options.RollingRestartTimeoutSeconds), time);
        try
        {
            await run.SaveAsync(now => now with { IsStepBegun = true });
            await RunStepAsync(run);
        }
        catch (Exception exception) when (step.IsFailedBy(exception))
        {
            // A server that is left down must show in the health verdict.
            await server.EndDowntimeAsync(run);
            await run.SaveAsync(now => now with { State = RestartState.Failed, Message = exception.Message });
        }

        var message = $"Step {run.Step.Action} has ended. State: {run.Restart.State}. {run.Restart.Message}";
        await audit.WriteAsync(AuditKind, run.Restart.ClusterId, run.Step.Instance, run.Caller, message.TrimEnd());
        return TimeSpan.Zero;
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
            RestartAction.Hook when run.Step.Updates => CompleteAsync(run, server.UpdateHostAsync(run)),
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

            var stopsNext =
                run.Restart.Steps.ElementAtOrDefault(run.Restart.Completed + 1) is { Action: RestartAction.Stop };
            if (stopsNext && RestartRules.AwaitsUpgrade(view.Topology, run.Step.Instance))
            {
                return null;
            }

            // The configuration may have changed since the plan.
            var problem = await checks.FindProblemAsync(view, run.Cancellation);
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
        if (!await switchovers.HasBegunAsync(uid, run.Cancellation))
        {
            // This throws if the primary has changed.
            await checks.ProbeAsync(run.Restart, run.Cancellation);
        }

        var outcome = await switchovers.RunAsync(uid, run.Restart.ClusterId, to: null, run.Caller, run.Cancellation);
        if (outcome.Successor is null && run.WasInterrupted)
        {
            // A switchover whose manager stopped may be undone. It is tried again after another health check.
            await run.SaveAsync(now => MoveBy(now, -1) with { SwitchoverUid = random.NewId() });
            return;
        }

        var successor = outcome.RequireSuccessor();
        await run.SaveAsync(now => MoveBy(now, 1) with { Primary = successor });
    }
}
