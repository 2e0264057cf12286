using Ham4Db.Core.Health;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Changes;

/// <summary>Finds standbys that discovery may not probe. PostgreSQL reports addresses, which allowed names do not match.</summary>
internal static class DisallowedStandbys
{
    /// <summary>One warning per address, unless its standby is a member by another name or is ignored on purpose.</summary>
    public static IEnumerable<CheckLine> Check(ClusterTopology topology, AllowList allowed, Ham4DbOptions options) =>
        from source in topology.Members.Values
        where source is { IsLastCheckValid: true, Key.Engine: DatabaseEngine.PostgreSql }
        from standby in FindUnknown(topology, source)
        where allowed.Refuse(standby.Host, standby.Port) is not null && !IsIgnored(standby, options)
        select new CheckLine(
            CheckTopic.Candidate,
            CheckStatus.Warn,
            $"A standby of {source.Key} is not monitored, because {standby} is outside DiscoveryAllowedHosts.",
            "Add its address to DiscoveryAllowedHosts, or its allowed name to DiscoverySeeds, and restart the service.",
            source.Key
        );

    private static IEnumerable<InstanceKey> FindUnknown(ClusterTopology topology, ClusterMember source)
    {
        var known = new ReportedClients(source.Snapshot, topology.ReplicasOf(source.Key));
        return (source.Snapshot.ReplicationClients ?? [])
            .Where(client => !client.IsTool && known.Identify(client).Count == 0)
            .Select(client => client.Address ?? new InstanceKey(source.Key.Engine, client.Host, source.Key.Port))
            .Intersect(source.Snapshot.Replicas);
    }

    private static bool IsIgnored(InstanceKey key, Ham4DbOptions options) =>
        HostFilters.Matches(options.DiscoveryIgnoreHostnameFilters, key.Host, key.Port)
        || HostFilters.Matches(options.DiscoveryIgnoreReplicaHostnameFilters, key.Host, key.Port);
}
