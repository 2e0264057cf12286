using Ham4Db.Core.Model;

namespace Ham4Db.Core.Protection;

/// <summary>The first condition: three or more servers replicate everything, with GTIDs or WAL streaming.</summary>
internal static class ServerLacks
{
    private const int FewestServers = 3;

    public static IEnumerable<ProtectionLack> Of(ProtectionFacts facts) =>
        OfCluster(facts).Concat(facts.Servers.SelectMany(server => OfServer(facts.Topology, server)));

    private static IEnumerable<ProtectionLack> OfCluster(ProtectionFacts facts)
    {
        var topology = facts.Topology;
        if (OtherManagers.Of(topology) is not null || facts.Servers.Any(server => server.Snapshot.GroupName.Length > 0))
        {
            yield return new(
                LackCode.ManagedElsewhere,
                "Another system decides which server is the primary.",
                "Rely on the guarantees of that system, or migrate the cluster to Ham4Db.",
                []
            );
        }

        if (facts.Servers.Count() < FewestServers)
        {
            yield return new(
                LackCode.TooFewServers,
                "The cluster has fewer than three servers.",
                "Add replicas, each on a host of its own.",
                []
            );
        }

        if (topology.Primary is not { } primary || topology.IsCoPrimary(primary.Key))
        {
            yield return new(
                LackCode.NoPrimary,
                "The cluster does not have exactly one primary.",
                $"Let all servers replicate from one primary. See 'ham4db topology {topology.ClusterId}'.",
                []
            );
        }
    }

    private static IEnumerable<ProtectionLack> OfServer(ClusterTopology topology, ClusterMember member)
    {
        var server = member.Snapshot;
        if (!member.IsLastCheckValid)
        {
            yield return new(
                LackCode.ServerUnreachable,
                "The server cannot be reached, so its settings are unknown.",
                "Start the server. If it is permanently gone, remove a joined host with 'ham4db hosts remove', and any other with 'ham4db forget'.",
                [server.Key]
            );
            yield break;
        }

        if (topology.Primary is { } primary && primary.Key != server.Key && !Follows(topology, member, primary))
        {
            yield return new(
                LackCode.NotReplicating,
                "The server does not replicate from the primary.",
                $"Start its replication, or rejoin it. See 'ham4db analysis {topology.ClusterId}'.",
                [server.Key]
            );
        }

        // An agent sets up the link of a server that has restarted, whatever that server has stored.
        if (!HasPositions(server) && member is not { IsUnderElections: true, Snapshot.Replication.IsRunning: false })
        {
            yield return new(
                LackCode.NoGtid,
                "The server does not replicate by GTID or WAL position.",
                Remedies.UseGtids(server),
                [server.Key]
            );
        }

        if (!server.LogBin || !server.LogReplicaUpdates)
        {
            yield return new(
                LackCode.NoBinaryLog,
                "The server does not write every transaction to a binary log.",
                Remedies.LogEverything(server),
                [server.Key]
            );
        }

        if (server.BinlogFilter is not null || server.Replication is { HasFilters: true })
        {
            yield return new(
                LackCode.ReplicationFilters,
                "Filters leave transactions out of replication.",
                "Remove the replicate-* and binlog-*-db options, and rebuild the replicas that lack rows.",
                [server.Key]
            );
        }
    }

    private static bool Follows(ClusterTopology topology, ClusterMember member, ClusterMember primary) =>
        member.Snapshot.Replication is { IsRunning: true } && topology.IsDescendantOf(member.Key, primary.Key);

    // The permissive modes of MySQL allow transactions without a GTID.
    private static bool HasPositions(InstanceSnapshot server) =>
        server is { GtidKind: not GtidKind.None, GtidMode: "" or "ON", Replication: null or { UsesGtid: true } };
}
