using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>The steps of a rolling restart that act on one replica.</summary>
internal sealed class ServerRestart(
    RestartChecks checks,
    FleetLookup lookup,
    FleetReader reader,
    OperatorDecisions decisions,
    TopologyOperations operations,
    Discovery discovery,
    EngineRegistry engines,
    AgentDirectory agents,
    HookShell shell,
    HostUpdates updates,
    Ham4DbOptions options,
    TimeProvider time
)
{
    // Routers are updated each second, and stop sending reads to a replica in downtime.
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(2);

    public async Task StopAsync(RestartRun run)
    {
        await BeginDowntimeAsync(run);
        await Task.Delay(DrainTime, time, run.Cancellation);

        // An agent completes a restart even if the manager is lost with its store. A recovery starts an openGauss standby.
        var staysDown =
            HookCatalog.Of(options, HookCatalog.RollingRestart).Count > 0
            || run.Restart.Steps.Any(step => step.Updates)
            || run.Step.Instance.Engine == DatabaseEngine.OpenGauss;
        var command = staysDown ? InstanceCommand.Stop : InstanceCommand.Restart;
        await run.RepeatAsync(async () =>
        {
            var view = await checks.ProbeAsync(run.Restart, run.Cancellation);
            var objection = OperationGate.Refuse(view.State)
                ?? RestartRules.CheckStop(view.Topology, run.Step.Instance);
            return objection ?? await ControlAsync(run, command);
        });
    }

    public async Task RunHooksAsync(RestartRun run)
    {
        var instance = await BeginDowntimeAsync(run);
        if (run.WasInterrupted)
        {
            // A hook outlives its manager until its timeout, and two must not patch one host at once.
            await run.SaveAsync(now => now with { Message = "An interrupted hook may still be running." });
            await Task.Delay(run.Timeout, time, run.Cancellation);
        }

        var cluster = instance.Cluster.Record;
        var fields = new HookFields
        {
            ClusterId = cluster.ClusterId,
            FailureCluster = cluster.Name,
            FailureClusterAlias = cluster.Alias,
            FailedHost = instance.Key.Host,
            FailedPort = instance.Key.Port,
        };
        var hook = new HookEvent(run.Restart.Uid, HookCatalog.RollingRestart, time.GetUtcNow(), fields);
        foreach (var command in HookCatalog.Of(options, hook.Point))
        {
            await run.SaveAsync(now => now with { Message = "" });
            await BeginDowntimeAsync(run);
            await EnsureDownAsync(run);
            var result = await shell.RunAsync(
                command with
                {
                    TimeoutSeconds = options.RollingRestartTimeoutSeconds,
                },
                hook,
                run.Cancellation
            );
            if (!result.IsSuccessful)
            {
                throw OperationException.Refused($"{instance.Key} was not started again. {result.Description}");
            }
        }
    }

    public async Task UpdateHostAsync(RestartRun run)
    {
        await BeginDowntimeAsync(run);
        await updates.RunAsync(run);
    }

    public async Task StartAsync(RestartRun run)
    {
        await BeginDowntimeAsync(run);
        await run.RepeatAsync(() => ControlAsync(run, InstanceCommand.Start));
    }

    public async Task ResumeAsync(RestartRun run)
    {
        await run.RepeatAsync(() => TryResumeAsync(run));
        await discovery.DiscoverAsync(run.Step.Instance, run.Cancellation);
        await EndDowntimeAsync(run);
    }

    /// <summary>Ends the restart's own downtime, and leaves an operator's alone.</summary>
    public async Task EndDowntimeAsync(RestartRun run)
    {
        var entry = await reader.FindInstanceAsync(run.Step.Instance, run.Cancellation);
        var instance = entry is null ? null : await lookup.ReadInstanceAsync(run.Step.Instance, run.Cancellation);
        if (instance is { Member.Downtime.Reason: Downtime.RollingRestart })
        {
            await decisions.EndDowntimeAsync(instance, isConditional: false, run.Caller, run.Cancellation);
        }
    }

    private async Task<KnownInstance> BeginDowntimeAsync(RestartRun run)
    {
        var instance = await lookup.ReadInstanceAsync(run.Step.Instance, run.Cancellation);
        if (instance.Member.Downtime is { Reason: not (Downtime.RollingRestart or Downtime.LostInRecovery) })
        {
            // An operator's downtime has the same effect, and must outlast the restart.
            return instance;
        }

        await decisions.BeginDowntimeAsync(
            instance,
            run.Caller.Actor,
            Downtime.RollingRestart,
            3 * run.Timeout,
            isConditional: false,
            run.Caller,
            run.Cancellation
        );
        return instance;
    }

    // Somebody may have started the server, and even promoted it, while no manager was running.
    private async Task EnsureDownAsync(RestartRun run)
    {
        var key = run.Step.Instance;
        var outcome = await engines.For(key).ProbeAsync(key, ProbeTimeouts.Patient, run.Cancellation);
        if (outcome.Failure is not { Kind: ProbeFailureKind.Refused })
        {
            throw OperationException.Refused($"{key} is not known to be down, so the hook was not run.");
        }
    }

    /// <returns>Why the agent did not answer; null if the command succeeded.</returns>
    private async Task<string?> ControlAsync(RestartRun run, InstanceCommand command)
    {
        var key = run.Step.Instance;
        var instance = await lookup.ReadInstanceAsync(key, run.Cancellation);
        var role = instance.Member.Snapshot.Condition is { IsCascade: true } ? StartRole.Cascade : StartRole.Standby;
        var epoch = instance.Cluster.State.Epoch;
        var order = new ControlOrder($"{run.Restart.Uid}-{epoch}", epoch, role, null);
        await agents.RefreshAsync(run.Cancellation);
        await run.EnsureInChargeAsync();
        try
        {
            await engines.For(key).Control!.RunAsync(key, command, order, run.Cancellation);
            return null;
        }
        catch (InstanceUnreachableException exception)
        {
            // A hook may reboot the host.
            return exception.Message;
        }
    }

    // A MySQL configuration file often starts the server writable, or without replication.
    private async Task<string?> TryResumeAsync(RestartRun run)
    {
        var key = run.Step.Instance;
        var view = await checks.ProbeAsync(run.Restart, run.Cancellation);
        var member = view.Topology.Members[key];
        if (
            member is
            {
                IsLastCheckValid: true,
                Snapshot: { IsReadOnly: true, Replication: { IsRunning: true } or { AwaitsDelay: true } }
            }
        )
        {
            return null;
        }

        var repair = member switch
        {
            { IsLastCheckValid: false } => null,
            { Snapshot.IsReadOnly: false } => "set-read-only",
            {
                Snapshot.Replication:
                { Receiver: ReplicationThreadState.Stopped, Applier: ReplicationThreadState.Stopped }
            } => "start-replica",
            _ => null,
        };
        if (repair is not null && OperationGate.Refuse(view.State) is null)
        {
            var request = await operations.RequestAsync(
                repair,
                key,
                target: null,
                "",
                arguments: null,
                run.Cancellation
            );
            await operations.RunAsync(request, run.Caller, run.Cancellation);
        }

        return $"{key} does not replicate yet.";
    }
}
