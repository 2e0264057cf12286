namespace Ham4Db.Functions.Fleet;

/// <summary>Log entries of managers that share a store, 1070 to 1079.</summary>
internal static partial class ManagerLog
{
    [LoggerMessage(1070, LogLevel.Information, "Manager {Name} at {Address} shares the store")]
    public static partial void Seen(ILogger logger, string name, string address);

    [LoggerMessage(
        1071,
        LogLevel.Warning,
        "Manager {Name} at {Address} has sent no heartbeat for {Seconds} s: other managers take over its clusters"
    )]
    public static partial void Silent(ILogger logger, string name, string address, double seconds);

    [LoggerMessage(
        1072,
        LogLevel.Warning,
        "The managers' heartbeats could not be read or written; retrying in a second"
    )]
    public static partial void NotHeard(ILogger logger, Exception exception);

    [LoggerMessage(
        1073,
        LogLevel.Warning,
        "Manager {Name} is gone; this manager resumes its recovery {Uid} of {Cluster}"
    )]
    public static partial void GoesOn(ILogger logger, string name, string uid, string cluster);

    [LoggerMessage(
        1074,
        LogLevel.Error,
        "The store that the managers share cannot be reached: {Problem} This manager goes on with the copy that it has. A recovery begins only where it can lock a majority of the cluster's servers"
    )]
    public static partial void Detached(ILogger logger, string problem);

    [LoggerMessage(
        3963,
        LogLevel.Information,
        "The cluster that holds the store is paused, so this manager works on its own copy"
    )]
    public static partial void LeftForPause(ILogger logger);

    [LoggerMessage(
        1075,
        LogLevel.Warning,
        "The shared store is reachable again; changes made during the outage are merged"
    )]
    public static partial void Attached(ILogger logger);

    [LoggerMessage(1076, LogLevel.Error, "The copy of the shared store could not be updated; copying it again")]
    public static partial void CopyFailed(ILogger logger, Exception exception);

    [LoggerMessage(
        1177,
        LogLevel.Error,
        "The work on cluster {Cluster} has not advanced for {Seconds} s; a new entity and new orchestrations replace it"
    )]
    public static partial void Stalled(ILogger logger, string cluster, int seconds);

    [LoggerMessage(
        1178,
        LogLevel.Warning,
        "Manager {Name} has closed its port; the other managers take over its shards"
    )]
    public static partial void Exited(ILogger logger, string name);

    [LoggerMessage(
        3971,
        LogLevel.Warning,
        "This manager is short of processor time. It probes less often, and waits longer before it takes a server for silent"
    )]
    public static partial void Overloaded(ILogger logger);

    [LoggerMessage(3972, LogLevel.Information, "This manager has enough processor time again")]
    public static partial void Relieved(ILogger logger);
}
