namespace Ham4Db.Core.Model;

/// <summary>Semi-synchronous replication of an instance, as settings and as state.</summary>
public sealed record SemiSyncStatus
{
    /// <summary>Whether both sides' settings exist on the server (plugin or built in).</summary>
    public bool IsAvailable { get; init; }

    /// <summary>Source side switched on.</summary>
    public bool SourceEnabled { get; init; }

    /// <summary>Replica side switched on.</summary>
    public bool ReplicaEnabled { get; init; }

    /// <summary>Source side is in force now (has not fallen back to asynchronous).</summary>
    public bool SourceActive { get; init; }

    /// <summary>Replica side is in force now.</summary>
    public bool ReplicaActive { get; init; }

    /// <summary>Acknowledgements that a commit waits for.</summary>
    public int WaitForReplicaCount { get; init; }

    /// <summary>Semi-synchronous replicas connected.</summary>
    public int ConnectedReplicas { get; init; }

    /// <summary>Milliseconds that a commit waits before it falls back to asynchronous.</summary>
    public long TimeoutMilliseconds { get; init; }

    /// <summary>
    /// A commit can succeed without a copy, whatever the timeout: by most_available_sync (openGauss), by wait_no_replica=OFF
    /// (MySQL, MariaDB), or by the synchronous_commit of a role or database (PostgreSQL).
    /// </summary>
    public bool GoesOnAlone { get; init; }

    /// <summary>The wait point is after the binary log sync and before the storage commit (lossless).</summary>
    public bool IsLossless { get; init; }

    /// <summary>MariaDB runs with init_rpl_role = SLAVE, and discards its last commits when it restarts after a crash.</summary>
    public bool TruncatesAfterCrash { get; init; }

    /// <summary>A commit waits until a standby has replayed it: synchronous_commit is remote_apply.</summary>
    public bool WaitsForReplay { get; init; }

    /// <summary>The replica side was enabled after the receiver connected, and takes effect when it reconnects.</summary>
    public bool AwaitsReconnect { get; init; }

    /// <summary>synchronous_commit is off or local, so that this server's commits wait for no standby.</summary>
    public bool SkipsStandbys { get; init; }

    /// <summary>Identifies the oldest commit that waits for an acknowledgment; null if none does.</summary>
    public string? WaitingCommit { get; init; }

    /// <summary>Priority from DetectSemiSyncEnforcedQuery; 0 is always asynchronous.</summary>
    public int Priority { get; init; }

    /// <summary>The application_name under which a PostgreSQL standby connects to its source; empty elsewhere.</summary>
    public string StandbyName { get; init; } = "";

    /// <summary>synchronous_standby_names of a PostgreSQL primary; empty elsewhere.</summary>
    public string SynchronousStandbyNames { get; init; } = "";

    /// <summary>synchronous_standby_names if SQL cannot change it, as on the command line; otherwise null.</summary>
    public string? FixedStandbyNames { get; init; }

    /// <summary>The number of acknowledgements that the settings ask for; 0 if the source side is off.</summary>
    public int CountRequired() => SourceEnabled ? Math.Max(1, WaitForReplicaCount) : 0;
}
