namespace Ham4Db.Core.Model;

/// <summary>What the <see cref="Placement"/> means for a member. Every rule about zones and sites asks here.</summary>
public static class MemberPlacement
{
    /// <summary>Its site.</summary>
    public static string FindSite(this ClusterMember member) =>
        member.Placement?.Of(member.Key).Site ?? Placement.FirstSite;

    /// <summary>Its zone; empty if that is unknown.</summary>
    public static string FindZone(this ClusterMember member) =>
        member.Placement?.Of(member.Key).Zone is { Length: > 0 } zone ? zone : member.Snapshot.DataCenter;

    /// <summary>Its promotion priority.</summary>
    public static int FindPriority(this ClusterMember member) => member.Placement?.Of(member.Key).Priority ?? 0;

    /// <summary>Whether two members are at the same site.</summary>
    public static bool SharesSiteWith(this ClusterMember member, ClusterMember other) =>
        member.FindSite() == other.FindSite();

    /// <summary>Whether the placement decides if it acknowledges commits.</summary>
    public static bool HasAcknowledgerRules(this ClusterMember member) =>
        member.Placement?.RestrictsAcknowledgers() == true;

    /// <summary>Whether the commits of a source may wait for it. An unknown zone is never another zone.</summary>
    public static bool MayAcknowledge(this ClusterMember replica, ClusterMember source)
    {
        if (replica.Placement is not { } placement)
        {
            return true;
        }

        var (zone, sourceZone) = (replica.FindZone(), source.FindZone());
        var isElsewhere = zone.Length > 0 && sourceZone.Length > 0 && zone != sourceZone;
        return !placement.Excludes(replica.Key, source.Key) && (isElsewhere || !placement.AcrossZones);
    }

    /// <summary>Whether it must not acknowledge a source's commits, and did not at its last probe.</summary>
    public static bool IsExcludedBy(this ClusterMember replica, ClusterMember source) =>
        replica.Snapshot.SemiSync is { ReplicaEnabled: false, ReplicaActive: false } && !replica.MayAcknowledge(source);

    /// <summary>
    /// The semi-synchronous replica setting that it needs before it connects to a source. Null if it keeps its own, and
    /// on the engines whose primary chooses the acknowledgers.
    /// </summary>
    public static bool? FindReplicaSide(this ClusterMember replica, ClusterMember source) =>
        replica.Key.Engine == DatabaseEngine.MySql && replica.HasAcknowledgerRules()
            ? replica.MayAcknowledge(source)
            : null;

    /// <inheritdoc cref="FindReplicaSide(ClusterMember, ClusterMember)"/>
    public static bool? FindReplicaSide(this ClusterTopology topology, InstanceKey replica, InstanceKey source) =>
        topology.Members.TryGetValue(replica, out var one) && topology.Members.TryGetValue(source, out var other)
            ? one.FindReplicaSide(other)
            : null;

    /// <summary>
    /// Whether a member may acknowledge from its start, whichever server of its site is the primary. Otherwise, a restart
    /// behind a partition would let it acknowledge commits that a failover does not look for.
    /// </summary>
    public static bool MayStartAcknowledging(this ClusterTopology topology, ClusterMember member)
    {
        if (member.Placement is not { } placement)
        {
            return true;
        }
        var zone = member.FindZone();
        var hasOwnZone =
            zone.Length > 0
            && !topology.SiteOf(member).Any(other => other.Key != member.Key && other.FindZone() == zone);
        return !placement.Of(member.Key).NeverAcknowledge && (hasOwnZone || !placement.AcrossZones);
    }

    /// <summary>The direct replicas at a source's own site. Those at another site say nothing about its failure.</summary>
    public static IReadOnlyList<ClusterMember> LocalReplicasOf(this ClusterTopology topology, InstanceKey key) =>
        topology.Members.GetValueOrDefault(key) is { Placement: not null } source
            ? [.. topology.ReplicasOf(key).Where(source.SharesSiteWith)]
            : topology.ReplicasOf(key);

    /// <summary>The members at the site of one member, including itself, each under one address.</summary>
    public static IEnumerable<ClusterMember> SiteOf(this ClusterTopology topology, ClusterMember member) =>
        topology.Members.Values.Where(other =>
            topology.CanonicalKey(other.Key) == other.Key && other.SharesSiteWith(member)
        );

    /// <summary>Whether a member is at another site than the primary.</summary>
    public static bool IsAtStandbySite(this ClusterTopology topology, ClusterMember member) =>
        topology.Primary is { } primary && !member.SharesSiteWith(primary);

    /// <summary>Whether a member was demoted with its site, and was a replica when it was last seen.</summary>
    public static bool IsReplicaOfLostSite(this ClusterTopology topology, ClusterMember member) =>
        member is { IsDemoted: true, Snapshot.IsReplica: true } && topology.IsAtStandbySite(member);
}
