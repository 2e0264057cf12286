namespace Ham4Db.Functions.Fleet;

/// <summary>An address that a cluster's member names.</summary>
/// <param name="Key">The address.</param>
/// <param name="NamedBy">The member, as last seen.</param>
public sealed record Neighbour(InstanceKey Key, InstanceSnapshot NamedBy)
{
    /// <summary>The member has it on its list of replicas.</summary>
    public bool IsListedAsReplica => NamedBy.Replicas.Contains(Key) && NamedBy.Replication?.Source != Key;

    /// <summary>The member replicates from it and cannot reach it either.</summary>
    public bool IsLostSource => NamedBy.Replication is { IsFailingToConnect: true } channel && channel.Source == Key;
}
