using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Stores an operator's change of a cluster's desired state.</summary>
internal sealed class DesiredChanges(FleetStore store, TopologyReader reader, TimeProvider time)
{
    // The monitor stores what it learns at any time, and the repairs of the previous change may still be running.
    private const int Attempts = 100;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    /// <returns>The desired state that was stored.</returns>
    public async Task<DesiredState> ApplyAsync(
        string clusterId,
        Func<ClusterTopology, DesiredState> change,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            var state = await store.States.GetAsync(clusterId, cancellationToken);
            var members = await store.Members.ListAsync(clusterId, cancellationToken);
            var topology = reader.Compose(clusterId, members, state);
            var desired = change(topology);
            var isSet = await CallClusterEntity.CallAsync<bool>(
                store,
                caller.Client,
                clusterId,
                ClusterOperations.SetDesiredState,
                new SetDesiredState(desired, state.Epoch),
                cancellationToken
            );
            if (isSet)
            {
                return desired;
            }

            await Task.Delay(Pause, time, cancellationToken);
        }

        throw new OperationException(
            OperationError.Conflict,
            "The desired state was not changed, because a recovery or an operation is running. Try again."
        );
    }
}
