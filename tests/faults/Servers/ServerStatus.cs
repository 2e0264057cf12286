namespace Ham4Db.Faults.Tests.Servers;

/// <summary>What a server says of itself.</summary>
internal enum ServerStatus
{
    /// <summary>It takes no writes of an ordinary client.</summary>
    ReadOnly,

    /// <summary>It takes writes, and replicates from somebody.</summary>
    WritableReplica,

    /// <summary>It would take writes as a primary, but its commits wait for replicas that are not there: nobody is told that something is stored.</summary>
    Waiting,

    /// <summary>It takes writes as a primary.</summary>
    Primary,
}
