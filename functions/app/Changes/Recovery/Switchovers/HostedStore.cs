using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Lets one switchover continue if the shared store is on the primary whose writes it stops. Until this is disposed, the
/// manager then works on its local copy, so that neither the promotion nor the routers wait for the store to move.
/// </summary>
internal sealed class HostedStore(FleetStore store, RecoveryStepInput input, TimeProvider time) : IDisposable
{
    // The other managers can finish only a switchover that their local copies know of. Clients still write meanwhile.
    private static readonly TimeSpan TimeToCopy = TimeSpan.FromMilliseconds(600);

    private bool _isOnOldPrimary;

    /// <summary>The manager uses its local copy because of this switchover.</summary>
    public bool IsLeft { get; private set; }

    /// <summary>Finds out where the store is. The session proves that the cluster's lock is held on the old primary.</summary>
    public async Task LocateAsync(EpochSession old, CancellationToken cancellationToken)
    {
        if (store.Shared is not { } shared)
        {
            return;
        }

        var members = await store.Members.ListAsync(input.Ticket.ClusterId, cancellationToken);
        var identifier = members.FirstOrDefault(member => member.Key == old.Key)?.Snapshot.ServerId ?? "";
        _isOnOldPrimary = await shared.IsOnAsync(new ServerMark(input.Ticket.LockName, identifier), cancellationToken);
        if (_isOnOldPrimary)
        {
            await Task.Delay(TimeToCopy, time, cancellationToken);
        }
    }

    /// <summary>Changes to the local copy if the write stop would stop the store too.</summary>
    public async Task LeaveAsync()
    {
        if (_isOnOldPrimary)
        {
            await store.Shared!.LeaveAsync("A switchover is stopping the writes of the server that holds the store.");
            IsLeft = true;
        }
    }

    /// <summary>The same for a switchover without an election, which another manager continues from its recorded steps.</summary>
    public async Task RecordAndLeaveAsync(CancellationToken cancellationToken)
    {
        if (!_isOnOldPrimary)
        {
            return;
        }

        // A manager that takes over before the merge must assume that both steps have begun.
        RecoveryStepRecord[] intents =
        [
            Intend(RecoveryTimeline.Demote, input.Plan!.OldPrimary),
            Intend(RecoveryTimeline.Promote, input.Plan.Candidate!.Value),
        ];
        try
        {
            await Task.WhenAll(intents.Select(intent => store.Steps.SaveAsync(intent, cancellationToken)));
            await LeaveAsync();
        }
        finally
        {
            // This manager knows what it has begun, and the merge replaces the intents with those steps.
            await Task.WhenAll(intents.Select(intent => store.Steps.RemoveAsync(intent, CancellationToken.None)));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (IsLeft)
        {
            IsLeft = false;
            store.Shared!.Return();
        }
    }

    private RecoveryStepRecord Intend(string step, InstanceKey target) =>
        new(
            input.Ticket.Uid,
            step,
            target,
            "Recorded in advance, because the store is on this cluster.",
            time.GetUtcNow(),
            EndedAt: null,
            Error: ""
        );
}
