namespace Ham4Db.Core.Model;

/// <summary>A PostgreSQL standby cannot tell whether it acknowledges commits. Only its source can.</summary>
public static class SynchronousStandbys
{
    /// <summary>The members, with each standby of a synchronous primary marked as that primary sees it.</summary>
    public static IReadOnlyList<ClusterMember> Mark(string clusterId, IReadOnlyList<ClusterMember> members)
    {
        if (!members.Any(member => IsSynchronous(member.Snapshot)))
        {
            return members;
        }

        var topology = new ClusterTopology(clusterId, members);
        return [.. members.Select(member => Mark(member, topology.SourceOf(member.Key)?.Snapshot))];
    }

    private static bool IsSynchronous(InstanceSnapshot server) =>
        server is { Key.Engine: DatabaseEngine.PostgreSql, SemiSync.SynchronousStandbyNames.Length: > 0 };

    private static ClusterMember Mark(ClusterMember member, InstanceSnapshot? source)
    {
        // The name of a standby that was never seen is unknown.
        if (member.IsUnseen || source is null || !IsSynchronous(source))
        {
            return member;
        }

        var (snapshot, name) = (member.Snapshot, member.Snapshot.SemiSync.StandbyName);
        var isReported = source.ReplicationClients?.Any(client => client.Acknowledges && client.Name == name) == true;
        var status = snapshot.SemiSync with
        {
            ReplicaEnabled = StandbyNames.Parse(source.SemiSync.SynchronousStandbyNames).Includes(name),
            ReplicaActive = isReported && snapshot.Replication is { IsConnected: true },
        };
        return member with { Snapshot = snapshot with { SemiSync = status } };
    }
}
