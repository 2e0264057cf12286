namespace Ham4Db.Functions.Records;

/// <summary>What a step of a rolling restart does.</summary>
public enum RestartAction
{
    /// <summary>Waits until the cluster is healthy.</summary>
    Check,

    /// <summary>Begins a downtime and stops a replica.</summary>
    Stop,

    /// <summary>Runs the hooks while the server is down.</summary>
    Hook,

    /// <summary>Starts the server.</summary>
    Start,

    /// <summary>Waits until the server replicates, and ends its downtime.</summary>
    Resume,

    /// <summary>Moves the primary role to a restarted replica.</summary>
    Switchover,
}
