using Ham4Db.Core.Health;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Work that an operator has requested. It weakens a cluster for a while, which is no reason for an alert.</summary>
internal static class PlannedWork
{
    public static bool IsRunning(ClusterTopology topology, Ham4DbOptions options) =>
        IsSettingUp(topology, options) || HasTakenMemberOut(topology);

    public static bool IsSettingUp(ClusterTopology topology, Ham4DbOptions options) =>
        topology.Members.Keys.Any(key => options.Stored.ClusterOf(key.Host) is { Run.State: SetupState.Running });

    /// <summary>Whether the replicas of a resumed cluster are still being copied.</summary>
    public static bool IsResuming(ClusterTopology topology, Ham4DbOptions options) =>
        topology.Members.Keys.Any(key =>
            options.Stored.ClusterOf(key.Host) is { Run: { State: SetupState.Running, Resumption: not null } }
        );

    public static bool HasTakenMemberOut(ClusterTopology topology) =>
        topology.Members.Values.Any(member =>
            MemberHealth.IsExcused(member) || member is { IsRebuilding: true, IsRebuildAutomatic: false }
        );
}
