using System.Net;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Hosting;

/// <summary>Everything that the agent logs.</summary>
internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Information, "The agent of {Node} ({Engine}, {DataFolder}) listens on {Address}:{Port}")]
    public static partial void Started(
        ILogger logger,
        string node,
        string engine,
        string dataFolder,
        string address,
        int port
    );

    [LoggerMessage(2, LogLevel.Warning, "A call of {Path} from {Address} was refused: {Message}")]
    public static partial void Unauthenticated(ILogger logger, IPAddress? address, string path, string message);

    [LoggerMessage(10, LogLevel.Information, "{Action} {Operation} started, requested by {Caller}: {Reason}")]
    public static partial void Begun(ILogger logger, Action action, string operation, string caller, string reason);

    [LoggerMessage(11, LogLevel.Information, "{Action} {Operation} is done")]
    public static partial void Succeeded(ILogger logger, Action action, string operation);

    [LoggerMessage(12, LogLevel.Error, "{Action} {Operation} failed: {Message}")]
    public static partial void Failed(ILogger logger, Action action, string operation, string message);

    [LoggerMessage(13, LogLevel.Error, "{Action} {Operation} failed unexpectedly")]
    public static partial void Broken(ILogger logger, Action action, string operation, Exception exception);

    [LoggerMessage(14, LogLevel.Warning, "{Action} {Operation}, requested by {Caller}, was refused: {Message}")]
    public static partial void Refused(ILogger logger, Action action, string operation, string caller, string message);

    [LoggerMessage(20, LogLevel.Critical, "The primary is fenced: {Reason}")]
    public static partial void Fenced(ILogger logger, string reason);

    [LoggerMessage(
        21,
        LogLevel.Critical,
        "Fencing failed: the primary may still accept writes. Stop it manually. {Message}"
    )]
    public static partial void FenceFailed(ILogger logger, string message);

    [LoggerMessage(
        25,
        LogLevel.Warning,
        "The persistent connection to the database failed; using its command-line tools instead: {Message}"
    )]
    public static partial void SessionRefused(ILogger logger, string message);

    [LoggerMessage(26, LogLevel.Error, "{Problem} The reason: {Message}")]
    public static partial void LoginRefused(ILogger logger, string problem, string message);

    [LoggerMessage(27, LogLevel.Warning, "Operation {Id}: {Message}")]
    public static partial void ActionWarning(ILogger logger, string id, string message);

    [LoggerMessage(30, LogLevel.Information, "Registered with {Server}")]
    public static partial void Registered(ILogger logger, Uri server);

    [LoggerMessage(31, LogLevel.Warning, "Registering with {Server} failed: {Message}")]
    public static partial void NotRegistered(ILogger logger, Uri server, string message);

    [LoggerMessage(32, LogLevel.Warning, "The manager at {Server} warns: {Message}")]
    public static partial void ManagerWarns(ILogger logger, Uri server, string message);

    [LoggerMessage(
        40,
        LogLevel.Critical,
        "The primary is suspended: its managers did not renew its write lease, and only {Confirmations} of {Witnesses} replicas did."
    )]
    public static partial void Suspended(ILogger logger, int confirmations, int witnesses);

    [LoggerMessage(
        41,
        LogLevel.Warning,
        "The suspension has ended: the server holds its write lease again, or needs none."
    )]
    public static partial void Resumed(ILogger logger);

    [LoggerMessage(42, LogLevel.Warning, "The suspended primary was replaced, and is being stopped.")]
    public static partial void Retired(ILogger logger);

    [LoggerMessage(43, LogLevel.Error, "A step of self-fencing failed: {Message}")]
    public static partial void LeaseStepFailed(ILogger logger, string message);

    [LoggerMessage(44, LogLevel.Warning, "This replica cannot renew its primary's write lease: {Message}")]
    public static partial void NoWitness(ILogger logger, string message);

    [LoggerMessage(
        45,
        LogLevel.Warning,
        "These replicas' agents do not confirm the write lease: {Replicas}. Check that their HTTP ports are open."
    )]
    public static partial void Unconfirmed(ILogger logger, string replicas);

    [LoggerMessage(
        46,
        LogLevel.Warning,
        "max_connections is now {Limit}. It exceeds {Configured} only while waiting commits keep the replicas from connecting."
    )]
    public static partial void ConnectionLimitChanged(ILogger logger, int limit, int configured);

    [LoggerMessage(
        47,
        LogLevel.Warning,
        "A replica cannot connect, and the agent cannot check or raise max_connections: {Message}"
    )]
    public static partial void ReplicaNotAdmitted(ILogger logger, string message);

    [LoggerMessage(48, LogLevel.Information, "Connection {Id} was closed, because its replica is cut off.")]
    public static partial void DeadConnectionClosed(ILogger logger, string id);

    [LoggerMessage(
        49,
        LogLevel.Warning,
        "The agent cannot close the connections of replicas that are cut off: {Message}"
    )]
    public static partial void DeadConnectionKept(ILogger logger, string message);

    [LoggerMessage(50, LogLevel.Error, "{Problem} The agent refuses all requests until that is corrected.")]
    public static partial void WrongServer(ILogger logger, string problem);

    [LoggerMessage(51, LogLevel.Warning, "{File} is damaged and is ignored. A manager may repeat its operation.")]
    public static partial void DamagedOperation(ILogger logger, string file);

    [LoggerMessage(90, LogLevel.Warning, "Drill {Id}: the server was {Fault} on purpose.")]
    public static partial void DrillBegun(ILogger logger, string id, string fault);

    [LoggerMessage(91, LogLevel.Warning, "The fault of drill {Id} was not undone: {Message}")]
    public static partial void DrillNotUndone(ILogger logger, string id, string message);

    [LoggerMessage(60, LogLevel.Information, "The managers have sent new accounts. The agent restarts to use them.")]
    public static partial void RestartsForSettings(ILogger logger);

    [LoggerMessage(61, LogLevel.Warning, "This host's settings and certificate may be outdated: {Message}")]
    public static partial void NotCurrent(ILogger logger, string message);

    [LoggerMessage(
        70,
        LogLevel.Warning,
        "The server has crashed. The agent restarts it, unable to accept writes (attempt {Attempt})."
    )]
    public static partial void RestartsCrashed(ILogger logger, int attempt);

    [LoggerMessage(71, LogLevel.Warning, "The server is down, and the agent has not restarted it. {Reason}")]
    public static partial void NotRestarted(ILogger logger, string reason);

    [LoggerMessage(72, LogLevel.Error, "The watchdog {Device} may not fence this host in time: {Message}")]
    public static partial void WatchdogFailed(ILogger logger, string device, string message);

    [LoggerMessage(95, LogLevel.Information, "{Folder} was acknowledged, and has now been deleted.")]
    public static partial void KeptDataDeleted(ILogger logger, string folder);

    [LoggerMessage(97, LogLevel.Information, "The checkpoint after the promotion is left to the server: {Message}")]
    public static partial void NoCheckpoint(ILogger logger, string message);

    [LoggerMessage(96, LogLevel.Warning, "Old files were not deleted: {Message}")]
    public static partial void UpkeepFailed(ILogger logger, string message);

    [LoggerMessage(110, LogLevel.Information, "The agent {Change} to take part in its cluster's elections.")]
    public static partial void Enrollment(ILogger logger, string change);

    [LoggerMessage(
        111,
        LogLevel.Information,
        "Term {Promised} is promised. The server's duty is {Duty}, in term {Acted}."
    )]
    public static partial void Duty(ILogger logger, long promised, Election.Agents.Duty duty, long acted);

    [LoggerMessage(
        113,
        LogLevel.Warning,
        "The server is killed and started again, because it did not leave its role in time."
    )]
    public static partial void KilledToSeal(ILogger logger);

    [LoggerMessage(112, LogLevel.Warning, "A step of the election has failed, and is repeated: {Message}")]
    public static partial void ElectionStepFailed(ILogger logger, string message);

    [LoggerMessage(
        113,
        LogLevel.Warning,
        "The primary has not accepted the replication account {User} that a manager has sent, so the agent keeps the present one."
    )]
    public static partial void LinkRefused(ILogger logger, string user);
}
