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

/// <summary>One answer of a server to the judge.</summary>
/// <param name="Status">Whether it accepts writes.</param>
/// <param name="Source">The host that it is receiving from; empty for none.</param>
internal sealed record Sight(ServerStatus Status, string Source);
