namespace Ham4Db.Core.Planning;

/// <summary>Why an instance cannot be promoted.</summary>
public enum ExclusionCause
{
    /// <summary>It is another address of a known instance.</summary>
    DuplicateAddress,

    /// <summary>It does not replicate from the primary.</summary>
    NotAReplica,

    /// <summary>A planned takeover needs a direct replica.</summary>
    NotDirect,

    /// <summary>Its last check failed.</summary>
    Unreachable,

    /// <summary>It is under maintenance.</summary>
    Maintenance,

    /// <summary>It is a cascade standby, or reports a state that is not normal.</summary>
    ServerState,

    /// <summary>It has overwritten its log with an older one.</summary>
    LogOverwritten,

    /// <summary>It is a binary log server.</summary>
    BinlogServer,

    /// <summary>It replicates from several sources.</summary>
    MultiSource,

    /// <summary>It is a member of a replication group.</summary>
    GroupMember,

    /// <summary>It was demoted and has not rejoined.</summary>
    Demoted,

    /// <summary>Its promotion rule is must_not.</summary>
    MustNot,

    /// <summary>PromotionIgnoreHostnameFilters match it.</summary>
    HostFilter,

    /// <summary>log_bin is off.</summary>
    NoBinaryLog,

    /// <summary>log_slave_updates is off.</summary>
    NoReplicaUpdates,

    /// <summary>It is a delayed replica.</summary>
    Delayed,

    /// <summary>Its applier has stopped with an error.</summary>
    ApplierError,

    /// <summary>A planned takeover needs running replication.</summary>
    NotReplicating,

    /// <summary>Its GTID set cannot be read.</summary>
    UnreadableGtidSet,

    /// <summary>It has errant transactions.</summary>
    ErrantTransactions,

    /// <summary>A co-primary accepts writes already.</summary>
    OtherWritable,
}
