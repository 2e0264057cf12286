using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Runs the one switchover of a job. It has the job's ID, so a repeated step starts no second one.</summary>
internal sealed class JobSwitchover(
    FleetLookup lookup,
    TopologyReader reader,
    Recoveries recoveries,
    OperationRunner operations,
    FleetStore store
)
{
    public async Task<bool> HasBegunAsync(Job job, CancellationToken cancellationToken) =>
        await store.Accepted.FindAsync(job.Uid, cancellationToken) is not null;

    /// <summary>The primary that the switchover would demote; null once it has begun, or if there is none.</summary>
    public async Task<InstanceKey?> FindPrimaryBeforeAsync(Job job, CancellationToken cancellationToken) =>
        await HasBegunAsync(job, cancellationToken)
            ? null
            : (await reader.ReadAsync(job.ClusterId, cancellationToken)).Primary?.Key;

    /// <returns>The new primary.</returns>
    public async Task<InstanceKey> RunAsync(
        Job job,
        InstanceKey? to,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var accepted = await store.Accepted.FindAsync(job.Uid, cancellationToken);
        if (accepted is null)
        {
            var cluster = await lookup.FindClusterAsync(job.ClusterId, engine: null, cancellationToken);
            accepted = await recoveries.SwitchOverAsync(
                cluster,
                to,
                isAutomatic: true,
                budgetMilliseconds: null,
                caller,
                cancellationToken
            );
        }

        await recoveries.StartAsync(accepted, job.Uid, caller, cancellationToken);
        var result = await operations.WaitAsync(job.Uid, limit: null, caller.Client, cancellationToken);
        return result?.Recovery?.Successor
            ?? throw OperationException.Refused($"The switchover failed. {string.Join(' ', result?.Errors ?? [])}");
    }
}
