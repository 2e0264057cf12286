using Ham4Db.Functions.Managers;
using Ham4Db.Functions.State.Operations;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.RollingRestarts;

/// <summary>Gives a stored rolling restart the orchestration that drives it.</summary>
public sealed class RestartLauncher(FleetStore store, ManagerHeartbeats managers, Random random)
{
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
            if (await IsOrphanAsync(restart, client, cancellationToken))
            {
                await LaunchAsync(restart, client, cancellationToken);
            }
        }
    }

    private async Task<bool> IsOrphanAsync(
        RollingRestart restart,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (restart.Runner.Length == 0)
        {
            return true;
        }

        var own = await client.GetInstanceAsync(restart.Runner, cancellation: cancellationToken);
        return own?.IsCompleted ?? (restart.Manager == managers.Name || managers.IsGone(restart.Manager));
    }
}
