using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;

namespace Ham4Db.Core.Health;

/// <summary>Decides whether a rolling restart may continue. Each rule returns its objection, or null. Pure.</summary>
public static class RestartRules
{
    /// <summary>Requires a healthy cluster. Manual failover and the shape of the topology are the operator's choice.</summary>
    public static string? CheckHealth(ClusterHealth health, ClusterTopology topology) =>
        health
            .Reasons.FirstOrDefault(reason =>
                reason.Code is not (HealthCode.FailoverNotAutomatic or HealthCode.TopologyWarning)
                && !(reason.Code == HealthCode.ReplicaNotReplicating && OnlyDelaysHoldBack(topology))
            )
            ?.Description;

    /// <summary>Requires a member whose problems the verdict would show, and that a switchover can handle.</summary>
    public static string? CheckMember(ClusterMember member)
    {
        if (MemberHealth.IsExcused(member))
        {
            return $"{member.Key} is in downtime or under maintenance. End that first.";
        }

        return member.Snapshot.GroupName.Length > 0
            ? $"{member.Key} belongs to a replication group, which Ham4Db does not switch over."
            : null;
    }

    /// <summary>Requires that a server can start as a standby with its current configuration files.</summary>
    public static string? CheckStart(InstanceKey key, StartCheck? start, InstanceSnapshot primary)
    {
        if (CheckConfiguration(key, start) is { } problem)
        {
            return problem;
        }

        return CheckLimits(key, start, primary) is { } tooLow
            ? $"{tooLow} To lower this setting, restart the primary first."
            : null;
    }

    /// <summary>Requires that a server's trial start has found no error.</summary>
    public static string? CheckConfiguration(InstanceKey key, StartCheck? start) =>
        start is { Problem.Length: > 0 } ? $"{key} would not start again after a shutdown: {start.Problem}." : null;

    /// <summary>Requires that no limit of a server is lower than the primary's after its next start.</summary>
    public static string? CheckLimits(InstanceKey key, StartCheck? start, InstanceSnapshot primary) =>
        StandbyLimitRules
            .Compare(primary with { Key = key, StandbyLimits = start?.StandbyLimits }, primary)
            .FirstOrDefault();

    /// <summary>Whether a former primary has an older major version than its successor. The cluster is not healthy before its turn.</summary>
    public static bool AwaitsUpgrade(ClusterTopology topology, InstanceKey key) =>
        topology.Primary is { IsLastCheckValid: true, IsDemoted: false } primary
        && topology.Members.GetValueOrDefault(key) is { IsDemoted: true, Snapshot.IsReplica: false } former
        && ReplicationCompatibility.CompareVersions(former.Snapshot.MajorVersion, primary.Snapshot.MajorVersion) < 0;

    /// <summary>Requires that the cluster keeps its primary and its durability without a replica.</summary>
    public static string? CheckStop(ClusterTopology topology, InstanceKey replica)
    {
        if (
            topology.Primary is not { } primary
            || primary.Key == replica
            || !(topology.Members[replica].Snapshot.IsReplica || AwaitsUpgrade(topology, replica))
        )
        {
            return $"{replica} is not a replica.";
        }

        if (
            topology.Members.Values.FirstOrDefault(member =>
                topology.CanonicalKey(member.Key) != replica && !member.IsLastCheckValid
            ) is
            { } absent
        )
        {
            return $"{absent.Key} cannot be reached.";
        }

        var required = Math.Max(primary.Snapshot.SemiSync.CountRequired(), topology.Desired.Durability.Acknowledgers);
        var left = AcknowledgingReplicas
            .Of(topology, primary)
            .Count(other => other.Key != replica && Acknowledges(other, primary));
        return left < required
            ? $"Commits wait for {required} of the replicas, and without {replica} only {left} would acknowledge them."
            : null;
    }

    // After its restart, a delayed standby receives nothing for as long as its delay.
    private static bool OnlyDelaysHoldBack(ClusterTopology topology) =>
        topology
            .Members.Values.Where(member =>
                member.Key != topology.Primary?.Key && topology.CanonicalKey(member.Key) == member.Key
            )
            .Where(member => !MemberHealth.Replicates(topology, member))
            .All(member =>
                AwaitsDelay(member)
                || (
                    member.Snapshot.Replication is { IsRunning: true }
                    && topology.AncestorsOf(member.Key).Any(AwaitsDelay)
                )
            );

    private static bool AwaitsDelay(ClusterMember member) => member.Snapshot.Replication is { AwaitsDelay: true };

    private static bool Acknowledges(ClusterMember replica, ClusterMember primary)
    {
        var settings = primary.Snapshot.SemiSync;
        if (primary.Key.Engine != DatabaseEngine.PostgreSql)
        {
            return replica.Snapshot.SemiSync is { ReplicaEnabled: true, AwaitsReconnect: false };
        }

        var isStalled = settings.WaitsForReplay && AcknowledgingReplicas.HoldsBackReplay(replica);
        return !isStalled
            && StandbyNames.Parse(settings.SynchronousStandbyNames).Includes(replica.Snapshot.SemiSync.StandbyName);
    }
}
