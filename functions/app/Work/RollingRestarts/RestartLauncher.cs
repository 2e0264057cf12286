using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Gives a stored rolling restart the orchestration that drives it.</summary>
public sealed class RestartLauncher(FleetStore store, ManagerHeartbeats managers, Random random)
{
    /// <summary>Stores a planned restart and starts it, unless the cluster has one that is running.</summary>
    /// <returns>The restart that is running.</returns>
    public async Task<RollingRestart> StartAsync(
        RollingRestart plan,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var restart = await store.Restarts.ChangeAsync(
            plan.ClusterId,
            now => now is { State: RestartState.Running } ? now : plan with { State = RestartState.Running },
            cancellationToken
        );
        if (restart!.Uid == plan.Uid)
        {
            await LaunchAsync(restart, client, CancellationToken.None);
        }

        return restart;
    }

    /// <summary>Starts a new orchestration. An earlier one stops at its next access to the record.</summary>
    public async Task LaunchAsync(RollingRestart restart, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var runner = $"restart:{random.NewId()}";
        var taken = await store.Restarts.ChangeAsync(
            restart.ClusterId,
            now => now?.Runner == restart.Runner ? now with { Runner = runner, Manager = managers.Name } : null,
            cancellationToken
        );
        if (taken is not null)
        {
            var ticket = new RestartTicket(restart.ClusterId, runner);
            await DurableStart.TryAsync(client, DurableNames.RestartCluster, ticket, runner, cancellationToken);
        }
    }

    /// <summary>Continues the rolling restarts that no orchestration drives.</summary>
    public async Task ResumeOrphansAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        var restarts = await store.Restarts.ListAsync(cancellationToken);
        foreach (var restart in restarts.Where(restart => restart.State == RestartState.Running))
        {
            if (await managers.IsOrphanAsync(restart.Runner, restart.Manager, client, cancellationToken))
            {
                await LaunchAsync(restart, client, cancellationToken);
            }
        }
    }
}
