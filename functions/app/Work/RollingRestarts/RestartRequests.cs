using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Accepts planned rolling restarts, one at a time for each cluster.</summary>
internal sealed class RestartRequests(FleetStore store, WorkRunner<RollingRestart> runner)
{
    /// <summary>Stores a plan and starts it, unless a restart is running or this one has already run.</summary>
    /// <returns>The cluster's latest restart.</returns>
    public async Task<RollingRestart> StartAsync(
        RollingRestart plan,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var restart = await store.Restarts.ChangeAsync(
            plan.ClusterId,
            now =>
                now?.State == RestartState.Running || now?.Uid == plan.Uid
                    ? now
                    : plan with
                    {
                        State = RestartState.Running,
                    },
            cancellationToken
        );
        if (restart!.Uid == plan.Uid && restart.Runner.Length == 0)
        {
            await runner.ClaimAsync(restart, client, CancellationToken.None);
        }

        return restart;
    }
}
