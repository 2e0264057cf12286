namespace Ham4Db.Functions.Publishing;

internal static partial class TelemetryLog
{
    [LoggerMessage(1601, LogLevel.Warning, "The state of the fleet could not be read for OpenTelemetry; retrying")]
    public static partial void NotRead(ILogger logger, Exception exception);
}
