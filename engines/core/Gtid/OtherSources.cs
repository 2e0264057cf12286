using Ham4Db.Core.Model;

namespace Ham4Db.Core.Gtid;

/// <summary>Tells the transactions that a multi-source replica has from its cluster from those of its other sources.</summary>
public static class OtherSources
{
    /// <summary>The replica without the server UUIDs, or MariaDB domains, of which its cluster has no transaction.</summary>
    /// <param name="replica">The replica. It is returned as it is unless it has other channels.</param>
    /// <param name="primary">A present or former primary of its cluster.</param>
    public static InstanceSnapshot Exclude(InstanceSnapshot replica, InstanceSnapshot primary)
    {
        if (replica is not { IsMultiSource: true, Replication: { } channel })
        {
            return replica;
        }

        return replica with
        {
            ExecutedGtidSet = Within(replica.ExecutedGtidSet, primary),
            Replication = channel with { RetrievedGtidSet = WithinChannel(channel, primary) },
        };
    }

    // MariaDB shows the position of all channels on each of them.
    private static string WithinChannel(ReplicationStatus channel, InstanceSnapshot primary) =>
        channel.UsesMariaDbGtid ? Within(channel.RetrievedGtidSet, primary) : channel.RetrievedGtidSet;

    private static string Within(string gtidSet, InstanceSnapshot primary)
    {
        var separator = primary.GtidKind == GtidKind.MariaDb ? '-' : ':';
        var origins = primary
            .ExecutedGtidSet.Split(',')
            .Select(OriginOf)
            .Append(primary.ServerId)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return string.Join(',', gtidSet.Split(',').Where(part => origins.Contains(OriginOf(part))));

        string OriginOf(string part) => part.Split(separator)[0].Trim();
    }
}
