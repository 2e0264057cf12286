using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Stores a plan, and gives it the orchestration that drives it.</summary>
internal sealed class SetupLauncher(
    FleetStore store,
    Enrollment enrollment,
    Audit audit,
    TimeProvider time,
    Random random
)
{
    // Every step can run twice, so a second orchestration beside a slow one does no harm.
    private static readonly TimeSpan OrphanedAfter = TimeSpan.FromSeconds(15);

    /// <exception cref="OperationException">Another change was started since the plan was made.</exception>
    public async Task<SetupRun> StartAsync(SetupPlan plan, Caller caller, CancellationToken cancellationToken)
    {
        var settings = await enrollment.ReadSharedAsync(cancellationToken);
        var isTaken = plan.Hosts.Exists(host => settings.ClusterOf(host) is { } other && other.Name != plan.Name);
        var run = plan.ToRun(random.NewId(), caller.Actor, time.GetUtcNow()) with { State = SetupState.Running };
        var stored = await store.Setups.ChangeAsync(
            plan.Name,
            now =>
                isTaken || now?.Run.Uid != plan.Existing?.Run.Uid
                    ? null
                    : (now ?? new() { Name = plan.Name, Run = run }) with
                    {
                        Hosts = plan.Hosts,
                        Installed = plan.Installed,
                        UsesTls = plan.UsesTls,
                        Run = run,
                    },
            cancellationToken
        );
        if (stored is null)
        {
            throw new OperationException(
                OperationError.Conflict,
                "Another change of these hosts has just started. Try again when it has ended."
            );
        }

        await audit.WriteAsync(
            SetupDriver.AuditKind,
            "",
            instance: null,
            caller,
            $"{run.Action} of {plan.Name} was requested: {string.Join(' ', plan.Hosts)}."
        );
        await LaunchAsync(stored, caller.Client, CancellationToken.None);
        return run;
    }

    /// <summary>Continues the changes whose manager has stopped.</summary>
    public async Task ResumeOrphansAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        var clusters = enrollment.IsEnabled ? await store.Setups.ListAsync(cancellationToken) : [];
        foreach (var cluster in clusters.Where(IsOrphaned))
        {
            await LaunchAsync(cluster, client, cancellationToken);
        }
    }

    private static Task<bool> LaunchAsync(
        ManagedCluster cluster,
        DurableTaskClient client,
        CancellationToken cancellationToken
    ) =>
        DurableStart.TryAsync(
            client,
            DurableNames.SetUpCluster,
            new SetupTicket(cluster.Name, cluster.Run.Uid),
            $"setup:{cluster.Run.Uid}",
            cancellationToken
        );

    private bool IsOrphaned(ManagedCluster cluster) =>
        cluster.Run.State == SetupState.Running && time.GetUtcNow() - cluster.Run.UpdatedAt > OrphanedAfter;
}
