namespace Ham4Db.Core.Model;

/// <summary>Tells a dead agent from a dead server where the manager sees the server only through its agent.</summary>
public static class AgentAbsence
{
    /// <summary>Whether an openGauss member's agent does not respond, while the other members see its server run.</summary>
    public static bool RunsWithoutAgent(this ClusterTopology topology, ClusterMember member)
    {
        if (member is not { IsLastCheckValid: false, LacksAgent: true, IsDemoted: false })
        {
            return false;
        }

        return HasReceiver(topology, member)
            || (
                topology.SourceOf(member.Key) is { } source
                && (source.IsLastCheckValid || (source.LacksAgent && HasReceiver(topology, source)))
                && source.Snapshot.Replicas.Contains(member.Key)
            );
    }

    private static bool HasReceiver(ClusterTopology topology, ClusterMember source) =>
        topology
            .ReplicasOf(source.Key)
            .Any(replica => replica is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true });
}
