namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>What a standby's startup process is doing. It starts and stops the WAL receiver only when it needs more WAL.</summary>
internal enum StartupState
{
    /// <summary>It replays WAL or runs restore_command.</summary>
    Working,

    /// <summary>It waits for the WAL receiver.</summary>
    AwaitsStream,

    /// <summary>It waits for wal_retrieve_retry_interval.</summary>
    AwaitsRetry,

    /// <summary>It waits for recovery_min_apply_delay.</summary>
    Delayed,

    /// <summary>Replay is paused.</summary>
    Paused,

    /// <summary>It waits for a query on the standby.</summary>
    InConflict,
}
