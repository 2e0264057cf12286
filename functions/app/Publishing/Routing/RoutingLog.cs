namespace Ham4Db.Functions.Publishing;

internal static partial class RoutingLog
{
    [LoggerMessage(1551, LogLevel.Information, "{Router} sends writes to {Primary}")]
    public static partial void Pointed(ILogger logger, string router, InstanceKey primary);

    [LoggerMessage(1552, LogLevel.Warning, "A router needs attention: {Problem}")]
    public static partial void Problem(ILogger logger, string problem);

    [LoggerMessage(1553, LogLevel.Warning, "The primary of cluster {ClusterId} could not be published; retrying")]
    public static partial void Failed(ILogger logger, Exception exception, string clusterId);

    [LoggerMessage(1554, LogLevel.Debug, "An agent check was not answered")]
    public static partial void NotAnswered(ILogger logger, Exception exception);

    [LoggerMessage(
        1555,
        LogLevel.Warning,
        "A load balancer check for a member of {ClusterId} names the unknown cluster '{Name}'; the name is ignored"
    )]
    public static partial void UnknownCluster(ILogger logger, string clusterId, string name);
}
