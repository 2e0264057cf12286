using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Recovery.Fencing;

/// <summary>
/// Held on a majority of a cluster's living instances by whoever is about to change who its primary is. Its name is the same for every manager, whatever store it has:
/// so two that know nothing of each other do not make two primaries.
/// </summary>
public sealed class PrimaryLock(
    EngineRegistry engines,
    FleetStore store,
    SupersededSessions superseded,
    TimeProvider time
)
{
    /// <summary>Name of the lock on each server, which belongs to one cluster only.</summary>
    public const string Name = "ham4db";

    /// <summary>After this time without a word of it a server ends the session, so that a manager that hangs keeps nobody out for longer, and cannot go on where it was.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(6);

    /// <summary>The same for the session that makes an instance the primary. It is over before anybody else can have the locks, as long as these were confirmed within <see cref="Fresh"/>.</summary>
    public static readonly TimeSpan LastWord = TimeSpan.FromSeconds(3);

    /// <summary>How long it is known that the locks are held after a majority has confirmed it.</summary>
    public static readonly TimeSpan Fresh = Silence - LastWord - TimeSpan.FromMilliseconds(500);

    /// <summary>Begins to take it; <see cref="PrimaryClaim.TakenAsync"/> waits until it is held. Dispose what is returned in any case.</summary>
    /// <param name="ticket">The recovery that wants it.</param>
    /// <param name="doubtful">Instances that may not answer: they are not waited for, and count if they do.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public PrimaryClaim Begin(
        FencingToken ticket,
        IEnumerable<InstanceKey> doubtful,
        CancellationToken cancellationToken
    ) =>
        new(
            ticket,
            FindSeatsAsync(ticket, doubtful.ToHashSet(), cancellationToken),
            engines,
            superseded,
            time,
            cancellationToken
        );

    private async Task<IReadOnlyList<InstanceLock>> FindSeatsAsync(
        FencingToken ticket,
        HashSet<InstanceKey> doubtful,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await store.Members.ListAsync(ticket.ClusterId, cancellationToken))
                // A binary log server knows no locks.
                .Where(m => m is { IsLastCheckValid: true, Snapshot.IsBinlogServer: false })
                .OrderBy(m => m.Key)
                .Select(m => new InstanceLock(m.Key, doubtful.Contains(m.Key), ticket, engines)),
        ];
}
