using Ham4Db.Core.Model;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Engines.OpenGauss;

/// <summary>Log messages of the engine, event ids 4200 to 4299. None carries credentials.</summary>
internal static partial class Log
{
    [LoggerMessage(
        4201,
        LogLevel.Warning,
        "{Key}: fenced, its agent has stopped it and prevents it from starting as a primary"
    )]
    public static partial void Fenced(ILogger logger, InstanceKey key);

    [LoggerMessage(4202, LogLevel.Warning, "{Key}: not fenced: {Reason}")]
    public static partial void FenceFailed(ILogger logger, InstanceKey key, string reason);

    [LoggerMessage(
        4203,
        LogLevel.Warning,
        "{Key}: cannot replicate from {Source} with its present data; rebuilding it, which discards its unreplicated transactions"
    )]
    public static partial void Rebuilding(ILogger logger, InstanceKey key, InstanceKey source);

    [LoggerMessage(4204, LogLevel.Information, "{Key}: {Action} by its agent, for {Uid}")]
    public static partial void Acting(ILogger logger, InstanceKey key, string action, string uid);

    [LoggerMessage(4205, LogLevel.Information, "{Key}: its agent cannot list the cluster's members: {Reason}")]
    public static partial void MembersUnknown(ILogger logger, InstanceKey key, string reason);

    [LoggerMessage(
        4206,
        LogLevel.Information,
        "{Key}: connects only to its present source until its connection lock is released. {Reason}"
    )]
    public static partial void StaysPinned(ILogger logger, InstanceKey key, string reason);

    [LoggerMessage(
        4220,
        LogLevel.Warning,
        "The agent for {Instance} is too old to hold a lock: upgrade it, or managers with separate stores may each promote a primary"
    )]
    public static partial void NoLeases(ILogger logger, InstanceKey instance);
}
