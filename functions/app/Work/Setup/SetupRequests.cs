using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Accepts planned changes of the setup, one at a time for each cluster.</summary>
internal sealed class SetupRequests(
    FleetStore store,
    Enrollment enrollment,
    WorkRunner<ManagedCluster> runner,
    Audit audit,
    TimeProvider time,
    Random random
)
{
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
                        DataLoss = plan.Resumption is null ? now?.DataLoss : null,
                        SpareAccounts = plan.NewAccounts ?? now?.SpareAccounts,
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
        await runner.ClaimAsync(stored, caller.Client, CancellationToken.None);
        return run;
    }
}
