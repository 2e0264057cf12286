namespace Ham4Db.Functions.Fleet;

/// <summary>Whether a server that answers at the address of a supposed replica is one. Pure.</summary>
public static class ReplicaIdentity
{
    /// <summary>
    /// False only where both say so: subscribers, backup tools and services that read binary logs register like replicas, and another database may answer at the address that they give.
    /// </summary>
    /// <param name="found">Who answers at the address.</param>
    /// <param name="source">The instance that has it on its list of replicas.</param>
    public static bool MayReplicateFrom(InstanceSnapshot found, InstanceSnapshot source)
    {
        if (found.Key.Engine != DatabaseEngine.MySql)
        {
            return found.ServerId.Length == 0 || source.ServerId.Length == 0 || found.ServerId == source.ServerId;
        }
        if (found.GroupName.Length > 0 || found.IsBinlogServer || source.IsBinlogServer)
        {
            return true;
        }
        IEnumerable<ReplicationStatus> channels = found.Replication is { } first
            ? [first, .. found.OtherChannels]
            : found.OtherChannels;
        return channels.Any(channel => IsFrom(channel, source));
    }

    // A replica that has not reached its source yet knows nothing of it but an address, which may be any of its names.
    private static bool IsFrom(ReplicationStatus channel, InstanceSnapshot source) =>
        channel switch
        {
            _ when channel.Source == source.Key || channel.IsDetached => true,
            { SourceServerId.Length: > 0 } when source.ServerId.Length > 0 => string.Equals(
                channel.SourceServerId,
                source.ServerId,
                StringComparison.OrdinalIgnoreCase
            ),
            { SourceServerNumber: not 0 } when source.ServerNumber != 0 => channel.SourceServerNumber
                == source.ServerNumber,
            _ => true,
        };
}
