namespace Ham4Db.Functions.Records;

internal static partial class Log
{
    [LoggerMessage(1001, LogLevel.Warning, "Seed {Seed} was not discovered: {Reason}")]
    public static partial void SeedNotDiscovered(ILogger logger, string seed, string reason);

    [LoggerMessage(1002, LogLevel.Information, "{Instance} joined cluster {ClusterId}")]
    public static partial void Joined(ILogger logger, InstanceKey instance, string clusterId);

    [LoggerMessage(1003, LogLevel.Warning, "{Instance} cannot be probed: {Reason}")]
    public static partial void ProbeFailed(ILogger logger, InstanceKey instance, string reason);

    [LoggerMessage(1004, LogLevel.Warning, "{Code} on {Instance}: {Description}")]
    public static partial void Found(ILogger logger, string code, InstanceKey instance, string description);

    [LoggerMessage(
        1005,
        LogLevel.Warning,
        "Asking the replicas of {Instance} to reconnect, to learn whether it is dead"
    )]
    public static partial void Reconnecting(ILogger logger, InstanceKey instance);

    [LoggerMessage(1006, LogLevel.Warning, "Recovery of {Instance} in cluster {ClusterId} starts")]
    public static partial void Recovering(ILogger logger, InstanceKey instance, string clusterId);

    [LoggerMessage(1007, LogLevel.Warning, "Demoted primary {Instance} was seen writable and is made read-only")]
    public static partial void Fencing(ILogger logger, InstanceKey instance);

    [LoggerMessage(1008, LogLevel.Error, "Monitoring cluster {ClusterId} failed; retrying at the next tick")]
    public static partial void WatchFailed(ILogger logger, Exception exception, string clusterId);

    [LoggerMessage(1010, LogLevel.Warning, "The server of {From} responds at {To} now")]
    public static partial void Moved(ILogger logger, InstanceKey from, InstanceKey to);

    [LoggerMessage(1009, LogLevel.Error, "Demoted primary {Instance} could not be made read-only: {Reason}")]
    public static partial void FencingFailed(ILogger logger, InstanceKey instance, string reason);

    [LoggerMessage(1077, LogLevel.Information, "Demoted primary {Instance} replicates again and is no longer fenced")]
    public static partial void ReplicatesAgain(ILogger logger, InstanceKey instance);

    [LoggerMessage(1012, LogLevel.Error, "No automatic recovery of {Code} on {Instance}: {Reason}")]
    public static partial void NotAnswered(ILogger logger, string code, InstanceKey instance, string reason);

    [LoggerMessage(1011, LogLevel.Error, "{What} failed; retrying in a second")]
    public static partial void SideWorkFailed(ILogger logger, Exception exception, string what);

    [LoggerMessage(
        1040,
        LogLevel.Warning,
        "No Pseudo-GTID entry can be written on {Instance}; it needs DROP on `_pseudo_gtid_`: {Reason}"
    )]
    public static partial void PseudoGtidNotWritten(ILogger logger, InstanceKey instance, string reason);

    [LoggerMessage(1014, LogLevel.Warning, "The recovery of {Instance} does not start: {Reason}")]
    public static partial void Refused(ILogger logger, InstanceKey instance, string reason);

    [LoggerMessage(1015, LogLevel.Error, "{Problem}")]
    public static partial void NotFenced(ILogger logger, string problem);

    [LoggerMessage(
        1016,
        LogLevel.Warning,
        "Demoted primary {Instance} is accepted as the primary, because the other members replicate from it"
    )]
    public static partial void AcceptedAsPrimary(ILogger logger, InstanceKey instance);

    [LoggerMessage(1017, LogLevel.Error, "A background task of {Origin} failed")]
    public static partial void BackgroundTaskFailed(ILogger logger, Exception exception, string origin);

    [LoggerMessage(1018, LogLevel.Warning, "A background task of {Origin} did not finish before the shutdown")]
    public static partial void BackgroundTaskAbandoned(ILogger logger, string origin);

    [LoggerMessage(1019, LogLevel.Critical, "A decision about cluster {ClusterId} was not stored")]
    public static partial void DecisionRefused(ILogger logger, Exception exception, string clusterId);

    [LoggerMessage(
        1020,
        LogLevel.Critical,
        "The data directory cannot be written. Protected clusters are managed from memory; do not restart this manager until it has saved that state"
    )]
    public static partial void WorkingInMemory(ILogger logger);

    [LoggerMessage(1021, LogLevel.Warning, "The state that was kept in memory is saved in the store")]
    public static partial void MemorySaved(ILogger logger);
}
