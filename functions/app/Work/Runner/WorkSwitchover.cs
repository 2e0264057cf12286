using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Runs a switchover as a step of long work. Its ID is chosen in advance, so a repeated step starts no second one.</summary>
internal sealed class WorkSwitchover(
    FleetLookup lookup,
    TopologyReader reader,
    Recoveries recoveries,
    OperationRunner operations,
    FleetStore store
)
{
    public async Task<bool> HasBegunAsync(string uid, CancellationToken cancellationToken) =>
        await store.Accepted.FindAsync(uid, cancellationToken) is not null;

    /// <summary>The primary that a job's switchover would demote; null once it has begun, or if there is none.</summary>
    public async Task<InstanceKey?> FindPrimaryBeforeAsync(Job job, CancellationToken cancellationToken) =>
        await HasBegunAsync(job.Uid, cancellationToken)
            ? null
            : (await reader.ReadAsync(job.ClusterId, cancellationToken)).Primary?.Key;

    /// <exception cref="OperationException">The switchover was refused before it began.</exception>
    public async Task<Outcome> RunAsync(
        string uid,
        string clusterId,
        InstanceKey? to,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var accepted = await store.Accepted.FindAsync(uid, cancellationToken);
        if (accepted is null)
        {
            var cluster = await lookup.FindClusterAsync(clusterId, engine: null, cancellationToken);
            accepted = await recoveries.SwitchOverAsync(
                cluster,
                to,
                isAutomatic: true,
                budgetMilliseconds: null,
                caller,
                cancellationToken
            );
        }

        await recoveries.StartAsync(accepted, uid, caller, cancellationToken);
        var result = await operations.WaitAsync(uid, limit: null, caller.Client, cancellationToken);
        return new(result?.Recovery?.Successor, result?.Errors ?? []);
    }

    /// <param name="Successor">The new primary; null if the switchover failed.</param>
    /// <param name="Errors">Why it failed.</param>
    internal sealed record Outcome(InstanceKey? Successor, IReadOnlyList<string> Errors)
    {
        /// <exception cref="OperationException">The switchover failed.</exception>
        public InstanceKey RequireSuccessor() =>
            Successor ?? throw OperationException.Refused($"The switchover failed. {string.Join(' ', Errors)}");
    }
}
