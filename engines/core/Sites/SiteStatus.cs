using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;

namespace Ham4Db.Core.Sites;

/// <summary>One site of a cluster.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsActive">The primary is there. Every other site is a standby site.</param>
/// <param name="Leader">The primary, or the server that the others at a standby site follow; null for none.</param>
/// <param name="Servers">Its servers, with the zones that are in effect.</param>
public sealed record SiteStatus(string Name, bool IsActive, InstanceKey? Leader, IReadOnlyList<ServerPlacement> Servers)
{
    /// <summary>The replication lag of a standby site's leader; null if that is unknown, and for the active site.</summary>
    public long? LagSeconds { get; init; }

    /// <summary>
    /// What the primary had at its last probe and a standby site has not received, such as "3 transactions". Empty for
    /// nothing; null if that is unknown, and for the active site.
    /// </summary>
    public string? Unreplicated { get; init; }

    /// <summary>The sites of a cluster, the active one first.</summary>
    public static IReadOnlyList<SiteStatus> ListOf(ClusterTopology topology) =>
        [
            .. topology
                .Members.Values.DistinctBy(member => member.FindSite())
                .Select(member => Of(topology, member))
                .OrderByDescending(site => site.IsActive)
                .ThenBy(site => site.Name, StringComparer.Ordinal),
        ];

    private static SiteStatus Of(ClusterTopology topology, ClusterMember member)
    {
        var placement = member.Placement ?? new();
        List<ServerPlacement> servers =
        [
            .. topology.SiteOf(member).Select(server => placement.Of(server.Key) with { Zone = server.FindZone() }),
        ];
        if (!topology.IsAtStandbySite(member))
        {
            return new(member.FindSite(), IsActive: topology.Primary is not null, topology.Primary?.Key, servers);
        }

        var leader = StandbyLeader.Of(topology, member);

        // A leader that is cut off has the most of its site until its replacement has connected.
        if (
            leader is not null
            && topology.SourceOf(leader.Key) is { } source
            && source.SharesSiteWith(leader)
            && StandbyLeader.IsCutOff(topology, source)
        )
        {
            leader = source;
        }

        var seen = leader is { IsLastCheckValid: true } ? leader.Snapshot : null;
        return new(member.FindSite(), IsActive: false, leader?.Key, servers)
        {
            LagSeconds = seen?.LagSeconds,
            Unreplicated = seen is null ? null : Compare(topology.Primary!.Snapshot, seen),
        };
    }

    private static string? Compare(InstanceSnapshot primary, InstanceSnapshot leader)
    {
        var written = InstanceTransactions.Of(primary, errant: null).Executed;
        var own = InstanceTransactions.Of(leader, errant: null);

        // A promotion cannot use a relay log that the applier has stopped at.
        var isStuck =
            leader is { Key.Engine: DatabaseEngine.MySql, Replication.Applier: ReplicationThreadState.Stopped };
        var received = isStuck ? own.Executed : own.Held;
        if (written is null || received is null || written.Kind != received.Kind)
        {
            return null;
        }

        var missing = written.CountBeyond(received);
        return missing == 0 ? "" : written.Amount(missing);
    }
}
