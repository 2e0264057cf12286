namespace Ham4Db.Functions.Events;

internal static partial class HookLog
{
    [LoggerMessage(EventId = 1451, Message = "{Event}: {Description}")]
    public static partial void Ended(ILogger logger, LogLevel level, string @event, string description);

    [LoggerMessage(1452, LogLevel.Error, "The hooks of {Event} could not be run or recorded")]
    public static partial void Failed(ILogger logger, Exception exception, string @event);
}
