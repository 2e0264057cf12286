using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>How many servers must hold the <see cref="PrimaryLock"/> for a recovery.</summary>
/// <param name="witnesses">The size of the quorum that let the recovery start; 0 for an operator's command.</param>
/// <param name="store">Tells whether this manager still reaches the shared store.</param>
internal sealed class LockQuorum(int witnesses, FleetStore store)
{
    /// <summary>The number of locks that is needed now.</summary>
    /// <param name="answering">The servers that answer.</param>
    /// <param name="known">All servers of the cluster.</param>
    public int Needed(int answering, int known)
    {
        // The store can be lost in the middle of a recovery, and another manager then resumes that recovery.
        if (witnesses > 0 && store.DetachedSince is not null)
        {
            return (known / 2) + 1;
        }

        // Two managers that reach different servers can each lock a majority of their own, but not each a quorum.
        return Math.Min(answering, Math.Max(witnesses, (answering / 2) + 1));
    }
}

/// <summary>The locks that a recovery tries to take.</summary>
/// <param name="Locks">One for each server that answered its latest probe, ordered by address.</param>
/// <param name="KnownServers">How many servers the cluster has.</param>
internal sealed record ClusterLocks(IReadOnlyList<InstanceLock> Locks, int KnownServers);
