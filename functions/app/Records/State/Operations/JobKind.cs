namespace Ham4Db.Functions.Records;

/// <summary>What a job does.</summary>
public enum JobKind
{
    /// <summary>It rehearses a failover.</summary>
    Drill,

    /// <summary>It moves the primary to a replica.</summary>
    Switchover,

    /// <summary>It restarts every server, the primary last.</summary>
    RollingRestart,
}
