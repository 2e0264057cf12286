using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;

namespace Ham4Db.Core.Reconciliation;

/// <summary>Lists the differences between the desired and the observed state of a cluster. Pure.</summary>
public static class Differences
{
    /// <summary>The differences; none while the cluster has no primary that answers.</summary>
    public static IReadOnlyList<Difference> Find(ClusterTopology topology, RecoveryPolicy policy)
    {
        if (topology.Primary is not { IsLastCheckValid: true, IsDemoted: false } primary)
        {
            return [];
        }

        var entries = topology.Desired.Members.ToDictionary(entry => entry.Key);
        var differences = topology
            .Members.Values.Where(member => member.Key != primary.Key)
            .SelectMany(member => MemberDifferences.Of(member, entries.GetValueOrDefault(member.Key), topology, policy))
            .ToList();
        if (DurabilityDifference.Find(topology, primary, policy) is { } durability)
        {
            differences.Add(durability.Difference);
        }

        return
        [
            .. differences.Select(difference =>
                difference.IsRejoin() || WhyLeftAlone(topology.Members[difference.Instance]) is not { } reason
                    ? difference
                    : difference with
                    {
                        Obstacle = reason,
                    }
            ),
        ];
    }

    private static string? WhyLeftAlone(ClusterMember member) =>
        member switch
        {
            { InMaintenance: true } or { Downtime.Reason: not Downtime.LostInRecovery } =>
                $"{member.Key} is downtimed or under maintenance.",
            { Snapshot.Replication: { } channel } when IsStoppedOnPurpose(channel) =>
                $"Replication is stopped on {member.Key}.",
            { Key.Engine: DatabaseEngine.OpenGauss } => "Ham4Db does not change the settings of openGauss.",
            _ => null,
        };

    private static bool IsStoppedOnPurpose(ReplicationStatus channel) =>
        channel.Applier == ReplicationThreadState.Stopped
        || (channel.Receiver == ReplicationThreadState.Stopped && !MemberDifferences.HasGivenUp(channel));
}
