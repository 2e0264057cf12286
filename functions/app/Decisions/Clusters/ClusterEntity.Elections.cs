namespace Ham4Db.Functions.Decisions;

/// <content>The record of the agents' elections.</content>
public sealed partial class ClusterEntity
{
    /// <summary>Begins or ends the elections.</summary>
    public async Task SetElections(SetElections change)
    {
        var hasChanged = false;
        var decided = await DecideAsync(state =>
        {
            var next = ElectionTransitions.Set(state, change);
            hasChanged = !ReferenceEquals(next, state);
            return next;
        });
        if (hasChanged)
        {
            var message = change.Election is null
                ? "The agents no longer elect the primary."
                : "The agents elect the primary from now on.";
            await store.Audit.AddAsync(
                new AuditRecord(
                    Now,
                    "elections",
                    Key.ClusterId,
                    decided.Term!.Key,
                    RecoveryRequest.AutomaticActor,
                    message
                ),
                CancellationToken.None
            );
        }
    }

    /// <summary>Takes a term that the agents have elected.</summary>
    /// <returns>Whether it is the stored term now.</returns>
    public async Task<bool> FollowElection(ElectedTerm elected)
    {
        OperationRecord? superseded = null;
        var decided = await DecideAsync(state =>
        {
            var next = ElectionTransitions.Follow(state, elected, Now);
            superseded = next.LastOperation?.Uid == state.LastOperation?.Uid ? null : next.LastOperation;
            return next;
        });
        await SaveEndedAsync(superseded);
        return decided.Term?.Election?.Number == elected.Number;
    }

    /// <summary>Notes a member that needs a rebuild.</summary>
    public async Task NoteMisfit(InstanceKey key) =>
        await DecideAsync(state => ElectionTransitions.NoteMisfit(state, key, Now));
}
