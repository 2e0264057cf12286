namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>Reads and describes <see cref="StartupState"/>.</summary>
internal static class StartupStates
{
    /// <summary>The state for a wait event, given as <c>type:name</c>.</summary>
    public static StartupState Of(string wait) =>
        wait.Split(':') switch
        {
            [_, "RecoveryWalStream"] => StartupState.AwaitsStream,
            [_, "RecoveryRetrieveRetryInterval"] => StartupState.AwaitsRetry,
            [_, "RecoveryApplyDelay"] => StartupState.Delayed,
            [_, "RecoveryPause"] => StartupState.Paused,
            ["Lock" or "BufferPin", _] or [_, "RecoveryConflictSnapshot" or "RecoveryConflictTablespace"] =>
                StartupState.InConflict,
            _ => StartupState.Working,
        };

    /// <summary>Whether the process has run out of WAL.</summary>
    public static bool AwaitsWal(this StartupState state) =>
        state is StartupState.AwaitsStream or StartupState.AwaitsRetry;

    /// <summary>What holds replay back, as a clause; null for nothing.</summary>
    public static string? Obstacle(this StartupState state) =>
        state switch
        {
            StartupState.Delayed => "replay waits for recovery_min_apply_delay",
            StartupState.Paused => "replay is paused",
            StartupState.InConflict => "a query on the standby blocks replay",
            _ => null,
        };
}
