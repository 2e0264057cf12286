using Ham4Db.Core.Model;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Engines.PostgreSql;

/// <summary>Log messages of the engine, event ids 4100 to 4199. None carries credentials.</summary>
internal static partial class Log
{
    [LoggerMessage(4101, LogLevel.Warning, "{Key}: the read_only request timed out and is still pending")]
    public static partial void FencePending(ILogger logger, InstanceKey key);

    [LoggerMessage(
        4102,
        LogLevel.Warning,
        "{Key}: became read-only as requested, {Milliseconds} ms after the request; {Killed} client connections killed"
    )]
    public static partial void Fenced(ILogger logger, InstanceKey key, long milliseconds, int killed);

    [LoggerMessage(4103, LogLevel.Warning, "{Key}: did not become read-only: {Reason}")]
    public static partial void FenceFailed(ILogger logger, InstanceKey key, string reason);

    [LoggerMessage(4104, LogLevel.Warning, "{Key}: is read-only, and these can still write: {Clients}")]
    public static partial void ClientsLeft(ILogger logger, InstanceKey key, string clients);

    [LoggerMessage(
        4105,
        LogLevel.Information,
        "{Key}: the replication slot '{Slot}' was dropped; its standby streams from another source"
    )]
    public static partial void SlotDropped(ILogger logger, InstanceKey key, string slot);

    [LoggerMessage(
        4120,
        LogLevel.Warning,
        "{Key}: retains no WAL for its former primary, which may need a base backup: {Reason}"
    )]
    public static partial void WalNotRetained(ILogger logger, InstanceKey key, string reason);

    [LoggerMessage(
        4106,
        LogLevel.Information,
        "{Key}: the replication slot '{Slot}' of a standby that has moved may still be there: {Reason}"
    )]
    public static partial void SlotLeft(ILogger logger, InstanceKey key, string slot, string reason);

    [LoggerMessage(
        4107,
        LogLevel.Warning,
        "{Key}: subscribers may wait for standbys that are missing, as synchronized_standby_slots cannot be changed: {Reason}"
    )]
    public static partial void SubscribersWait(ILogger logger, InstanceKey key, string reason);

    [LoggerMessage(
        4121,
        LogLevel.Warning,
        "{Key}: its replication slots may not survive a change of the primary: {Reason}"
    )]
    public static partial void SlotsNotKept(ILogger logger, InstanceKey key, string reason);
}
