namespace Ham4Db.Core.Reconciliation;

/// <summary>How a member differs from the desired state.</summary>
public enum DifferenceKind
{
    /// <summary>The primary's commits wait for another number of replicas, or for standbys that are not there.</summary>
    Durability,

    /// <summary>The primary's commits wait for more replicas than can acknowledge them.</summary>
    Shortfall,

    /// <summary>A replica is writable.</summary>
    Writable,

    /// <summary>A replica does not acknowledge commits.</summary>
    NotAcknowledging,

    /// <summary>A replica waits for acknowledgements of its own.</summary>
    WaitsForReplicas,

    /// <summary>A replica is stopped, and no operator stopped it: it has used up its attempts to reconnect, or a recovery was interrupted.</summary>
    GaveUp,

    /// <summary>A replica has not reconnected since its source restarted.</summary>
    StaleConnection,

    /// <summary>A replica's source refuses its login.</summary>
    Credentials,

    /// <summary>A replica follows a former primary that has rejoined the cluster.</summary>
    FormerSource,

    /// <summary>A replica follows a former primary that has not rejoined the cluster.</summary>
    LeftBehind,

    /// <summary>A former primary is not a replica yet.</summary>
    FormerPrimary,

    /// <summary>The primary cannot be copied while its commits wait, and they wait for the replica that needs the copy.</summary>
    BlockedCopy,

    /// <summary>Commits wait for other replicas than the placement allows.</summary>
    WrongAcknowledgers,

    /// <summary>A replica follows another site although it is not the leader of its own, or a leader does not follow the primary.</summary>
    WrongSource,

    /// <summary>A replica at a standby site has lost its source, and becomes the leader.</summary>
    LostLeader,

    /// <summary>The primary accepts writes, and a fence or its time as a replica has left its scheduled events disabled.</summary>
    PausedEvents,
}
