namespace Ham4Db.Engines.Shared;

/// <summary>What the end of a watched connection says about its server.</summary>
internal enum ConnectionEnding
{
    /// <summary>Nothing: it timed out, or the server does not allow it to be watched.</summary>
    Unknown,

    /// <summary>The server closed it deliberately: it is shutting down, or an operator ended this connection.</summary>
    Orderly,

    /// <summary>The server is recovering from the crash of one of its processes, and keeps listening meanwhile.</summary>
    CrashRecovery,

    /// <summary>The server was killed, or stopped without a shutdown.</summary>
    Abrupt,
}
