using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Work;

/// <summary>Attempts the current step of a change of the setup, and records the outcome.</summary>
internal sealed class SetupDriver(
    Enrollment enrollment,
    AccountSteps accounts,
    HostSteps hosts,
    ClusterSteps clusters,
    AdoptionSteps adoption,
    Audit audit,
    Ham4DbOptions options,
    TimeProvider time
) : IWorkDriver<ManagedCluster>
{
    public const string AuditKind = "setup";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // The monitor's verdict can be this old.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    public async Task<TimeSpan> AdvanceAsync(WorkStep<ManagedCluster> step)
    {
        var attempt = new SetupAttempt(step, await enrollment.ReadSharedAsync(step.Cancellation));
        try
        {
            if (await RunAsync(attempt) is { } progress)
            {
                // A copy or a rolling restart has its own limits.
                await attempt.SaveRunAsync(run => Touch(run, progress) with { StepStartedAt = time.GetUtcNow() });
                return Pause;
            }

            await attempt.SaveAsync(Complete);
        }
        catch (Exception exception)
            when (SetupAttempt.MayPass(exception) && time.GetUtcNow() - attempt.Cluster.Run.StepStartedAt < Patience)
        {
            await attempt.SaveRunAsync(run => Touch(run, DescribeWait(run, exception)));
            return Pause;
        }
        catch (Exception exception) when (step.IsFailedBy(exception))
        {
            await attempt.SaveRunAsync(run => Touch(run, exception.Message) with { State = SetupState.Failed });
        }

        var ended = attempt.Cluster.Run;
        var outcome = ended.State == SetupState.Failed ? $"Failed: {ended.Message}" : "Done.";
        await audit.WriteAsync(
            AuditKind,
            "",
            instance: null,
            attempt.Caller,
            $"{attempt.Cluster.Name}: {attempt.Step.Description} {outcome}"
        );
        await enrollment.ReadAsync(attempt.Cancellation);
        return TimeSpan.Zero;
    }

    /// <returns>What a long step is doing; null once the step is done.</returns>
    private async Task<string?> RunAsync(SetupAttempt attempt)
    {
        if (options.Pauses.Find(attempt.Hosts.Select(host => host.Key)) is not null)
        {
            return "Waiting for the end of the pause.";
        }

        switch (attempt.Step.Kind)
        {
            case SetupTaskKind.Copy:
                return await hosts.CopyAsync(attempt);
            case SetupTaskKind.Restart:
                return await clusters.RestartAsync(attempt);
        }

        await (
            attempt.Step.Kind switch
            {
                SetupTaskKind.AddAccounts => accounts.AddAsync(attempt),
                SetupTaskKind.AwaitAccounts => accounts.AwaitAsync(attempt),
                SetupTaskKind.DropAccounts => accounts.DropAsync(attempt),
                SetupTaskKind.UpdateAgent => accounts.UpdateAgentAsync(attempt.Host, attempt.Cancellation),
                SetupTaskKind.Install => hosts.InstallAsync(attempt),
                SetupTaskKind.Configure => hosts.ConfigureAsync(attempt),
                SetupTaskKind.Leave => hosts.LeaveAsync(attempt),
                SetupTaskKind.Discover => clusters.DiscoverAsync(attempt),
                SetupTaskKind.Open when attempt.Step.Host.Length > 0 => clusters.OperateAsync(
                    attempt,
                    "start-replica",
                    attempt.Host.Key
                ),
                SetupTaskKind.Open => clusters.OpenAsync(attempt),
                SetupTaskKind.EnableGtid when attempt.Step.Host.Length > 0 => adoption.EnableGtidModeAsync(attempt),
                SetupTaskKind.EnableGtid => adoption.AlignReplicasAsync(attempt),
                SetupTaskKind.Durability => clusters.SetDurabilityAsync(attempt),
                SetupTaskKind.Verify => clusters.VerifyAsync(attempt),
                _ => Task.CompletedTask,
            }
        );
        return null;
    }

    // At first, the verification finds what the earlier steps have just changed, and its remedies would mislead.
    private string DescribeWait(SetupRun run, Exception obstacle) =>
        run.Steps[run.Completed].Kind == SetupTaskKind.Verify && time.GetUtcNow() - run.StepStartedAt < Settling
            ? "Waiting for the managers to confirm the changes."
            : obstacle.Message;

    // The swap is stored together with the end of its step, because a second swap would undo it.
    private ManagedCluster Complete(ManagedCluster cluster)
    {
        var run = cluster.Run;
        if (run.Steps[run.Completed].Kind == SetupTaskKind.SwapAccounts)
        {
            var isRotation = run.Action is SetupAction.Rotate or SetupAction.Remove;
            cluster = cluster with
            {
                Accounts = cluster.SpareAccounts,
                SpareAccounts = isRotation ? cluster.Accounts : null,
            };
        }

        return cluster with
        {
            Run = Touch(run, "") with
            {
                Completed = run.Completed + 1,
                State = run.Completed + 1 == run.Steps.Count ? SetupState.Succeeded : SetupState.Running,
                StepStartedAt = time.GetUtcNow(),
            },
        };
    }

    private SetupRun Touch(SetupRun run, string message) =>
        run with
        {
            Message = message,
            UpdatedAt = time.GetUtcNow(),
        };
}
