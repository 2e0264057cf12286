namespace Ham4Db.Cli;

/// <summary>What the command's exit code says. Scripts rely on them: they are never given another meaning.</summary>
internal static class ExitCodes
{
    public const int Ok = 0;

    /// <summary>The operation was tried and failed, or the demo saw something that it must not see.</summary>
    public const int Failed = 1;

    /// <summary>The command line makes no sense.</summary>
    public const int Usage = 2;

    /// <summary>Nothing answers at the API's address.</summary>
    public const int Unreachable = 3;

    /// <summary>The cluster, instance or recovery is not known.</summary>
    public const int NotFound = 4;

    /// <summary>The state of the fleet or the caller's rights forbid it; nothing was changed.</summary>
    public const int Refused = 5;

    /// <summary>The configuration cannot be used.</summary>
    public const int Configuration = 6;

    /// <summary>The data folder cannot be made or written.</summary>
    public const int DataFolder = 7;

    /// <summary>The address cannot be listened on.</summary>
    public const int Listen = 8;

    /// <summary>Another process uses the data folder.</summary>
    public const int AlreadyRunning = 9;

    /// <summary>The API asks for credentials and got none, or wrong ones.</summary>
    public const int Unauthorized = 10;

    /// <summary>A switchover or failover promoted its candidate, and left something for an operator to do.</summary>
    public const int Degraded = 11;

    /// <summary>Ended by Ctrl-C or SIGTERM before it was done.</summary>
    public const int Interrupted = 130;

    /// <summary>All of them, for the help text.</summary>
    public const string Help = """
        Exit codes:
            0  success
            1  the operation failed
            2  invalid command line
            3  the manager is unreachable
            4  cluster, instance or recovery not found
            5  refused; nothing was changed
            6  invalid configuration
            7  the data directory is unusable
            8  cannot listen on the address
            9  the data directory is in use by another process
           10  missing or invalid credentials
           11  a replica was promoted, but the cluster is degraded
          130  interrupted
        """;
}
