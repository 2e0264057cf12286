using Ham4Db.Core.Planning;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Held on a majority of a cluster's running instances by the manager that is about to change its primary. Its name is the same for every manager, whatever store it has:
/// so two that know nothing of each other do not make two primaries.
/// </summary>
public sealed class PrimaryLock(
    EngineRegistry engines,
    FleetStore store,
    SupersededSessions superseded,
    BackgroundTasks background,
    TimeProvider time,
    Random random
)
{
    /// <summary>Name of the lock on each server, which belongs to one cluster only.</summary>
    public const string Name = "ham4db";

    /// <summary>Begins to take it; <see cref="PrimaryClaim.TakenAsync"/> waits until it is held. Dispose what is returned in any case.</summary>
    /// <param name="ticket">The recovery that wants it.</param>
    /// <param name="doubtful">Instances that may not answer: they are not waited for, and count if they do.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <param name="quorum">The recovery's <see cref="RecoveryRequest.LockQuorum"/>.</param>
    /// <param name="isFirstStep">The step gives way to a rival's later one. Only managers without the shared store have rivals.</param>
    public PrimaryClaim Begin(
        EpochTicket ticket,
        IEnumerable<InstanceKey> doubtful,
        CancellationToken cancellationToken,
        int quorum = 0,
        bool isFirstStep = false
    ) =>
        new(
            ticket,
            new LockQuorum(quorum, store),
            ListLocksAsync(ticket, doubtful.ToHashSet(), cancellationToken),
            givesWay: isFirstStep && store.DetachedSince is not null,
            engines,
            superseded,
            background,
            time,
            random,
            cancellationToken
        );

    private async Task<ClusterLocks> ListLocksAsync(
        EpochTicket ticket,
        HashSet<InstanceKey> doubtful,
        CancellationToken cancellationToken
    )
    {
        var members = await store.Members.ListAsync(ticket.ClusterId, cancellationToken);

        // A binary log server has no locks.
        var servers = members.Where(m => !m.Snapshot.IsBinlogServer).OrderBy(m => m.Key).ToList();
        var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);

        // A standby site votes only on its promotion after a disaster. A site switch must be undone without it.
        var promoted = state.Work?.Request is { Kind: RecoveryKind.DeadPrimary } request ? request.Site : null;
        var active = state.Term is { } term ? state.FindSite(term.Key) : null;
        var voters = servers.FindAll(m =>
            active is null || state.FindSite(m.Key) == active || state.FindSite(m.Key) == promoted
        );
        var locks = voters
            .Where(m => m.IsLastCheckValid)
            .Select(m => new InstanceLock(m.Key, doubtful.Contains(m.Key), ticket, engines));
        return new ClusterLocks([.. locks], voters.Count);
    }
}
