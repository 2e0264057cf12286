using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;

namespace Ham4Db.Core.Sites;

/// <summary>Refuses a placement that a cluster cannot follow, or that would block its commits. Pure.</summary>
public static class PlacementRules
{
    /// <summary>Why a cluster cannot have a placement; null if it can.</summary>
    public static string? WhyNot(ClusterTopology current, Placement placement, RecoveryPolicy policy)
    {
        if (!placement.RestrictsAcknowledgers())
        {
            return null;
        }

        var topology = new ClusterTopology(
            current.ClusterId,
            current.Members.Values.Select(member => member with { Placement = placement })
        )
        {
            Desired = current.Desired,
        };
        return topology.Primary is { } primary
            ? CheckControl(primary, policy)
                ?? CheckZones(topology, primary, placement)
                ?? CheckNames(topology, primary)
                ?? CheckCount(topology, primary)
            : "The cluster has no primary.";
    }

    private static string? CheckControl(ClusterMember primary, RecoveryPolicy policy) =>
        primary switch
        {
            { Key.Engine: DatabaseEngine.OpenGauss } =>
                "Ham4Db does not choose the sources or the synchronous standbys of openGauss.",
            { Snapshot.SemiSync.FixedStandbyNames: not null } => CommitForecast.DescribeFixedList(primary.Key),
            { Key.Engine: DatabaseEngine.MySql } when policy.ExactSemiSyncReplicas =>
                "EnforceExactSemiSyncReplicas chooses the acknowledgers too. Turn it off first.",
            _ => null,
        };

    private static string? CheckZones(ClusterTopology topology, ClusterMember primary, Placement placement)
    {
        if (!placement.AcrossZones)
        {
            return null;
        }

        if (topology.Desired.Durability.Acknowledgers == 0)
        {
            return $"Commits wait for no replica. Run 'ham4db desired {topology.ClusterId} --acknowledgers 1' first.";
        }

        return topology.SiteOf(primary).FirstOrDefault(member => member.FindZone().Length == 0) is { } unplaced
            ? $"{unplaced.Key} has no zone. Run 'ham4db place {unplaced.Key} --zone NAME' first."
            : null;
    }

    private static string? CheckNames(ClusterTopology topology, ClusterMember primary)
    {
        var shared = topology
            .Members.Values.Where(member =>
                member is { Key.Engine: DatabaseEngine.PostgreSql, Snapshot.SemiSync.StandbyName.Length: > 0 }
            )
            .GroupBy(member => member.Snapshot.SemiSync.StandbyName, StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(same => same.Count() > 1);
        return shared is null
            ? null
            : $"{string.Join(" and ", shared.Select(member => member.Key))} have the same application_name, so {primary.Key} cannot tell them apart. Give each its own in primary_conninfo.";
    }

    private static string? CheckCount(ClusterTopology topology, ClusterMember primary)
    {
        var needed = topology.Desired.Durability.Acknowledgers;
        var left = topology
            .ReplicasOf(primary.Key)
            .Count(replica => replica.IsLastCheckValid && replica.MayAcknowledge(primary));
        return left < needed
            ? $"Commits on {primary.Key} wait for {needed} of its replicas, and only {left} could acknowledge them."
            : null;
    }
}
