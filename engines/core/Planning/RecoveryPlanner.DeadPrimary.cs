using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

public static partial class RecoveryPlanner
{
    /// <summary>Plans the succession of a lost primary (or, as a what-if, of one that is well).</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="failed">The primary that is lost.</param>
    /// <param name="policy">The user's rules.</param>
    /// <param name="requested">The instance to promote; null leaves the choice to the planner.</param>
    public static RecoveryPlan PlanDeadPrimary(
        ClusterTopology topology,
        InstanceKey failed,
        RecoveryPolicy policy,
        InstanceKey? requested = null
    )
    {
        failed = topology.CanonicalKey(failed);
        var plan = new RecoveryPlan
        {
            Kind = RecoveryKind.DeadPrimary,
            ClusterId = topology.ClusterId,
            OldPrimary = failed,
        };
        if (!topology.Members.TryGetValue(failed, out var old))
        {
            return Refuse(plan, topology, new(BlockerCode.UnknownInstance, $"{failed} is not known in this cluster."));
        }
        if (WhyNotPrimary(topology, old) is { } reason)
        {
            return Refuse(plan, topology, new(BlockerCode.NotThePrimary, reason));
        }
        if (IsGroupMember(old))
        {
            return Refuse(plan, topology, GroupDecides(old));
        }
        if (ManagedElsewhere(topology) is { } managed)
        {
            return Refuse(plan, topology, managed);
        }

        var context = new FailoverContext(RecoveryKind.DeadPrimary, topology, old, policy);
        IReadOnlyList<InstanceKey> writable =
        [
            .. OtherWritablePrimaries(context),
            .. context.WritableCoPrimaries.Count > 1 ? context.WritableCoPrimaries.Select(m => m.Key) : [],
        ];
        if (writable.Count > 0)
        {
            plan = plan with
            {
                Blockers =
                [
                    new(
                        BlockerCode.SeveralPrimaries,
                        $"Already writable as primary: {string.Join(", ", writable)}. Make them read-only or replicas first, or run 'ham4db forget' for one that has left the cluster."
                    ),
                ],
            };
        }
        return Choose(plan, context, requested is { } key ? topology.CanonicalKey(key) : null);
    }

    static string? WhyNotPrimary(ClusterTopology topology, ClusterMember member)
    {
        if (topology.SourceOf(member.Key) is { } source && !topology.IsCoPrimary(member.Key))
        {
            return $"{member.Key} replicates from {source.Key}: its loss needs no new primary.";
        }
        if (!topology.IsPrimary(member.Key) && !topology.IsCoPrimary(member.Key) && !IsGroupMember(member))
        {
            return $"{member.Key} replicates from {member.Snapshot.Replication?.Source}, which is not known: it is not the primary.";
        }
        // One that lost its role may still be all that there is: when a failover broke off half-way.
        return member.IsDemoted && topology.Primary is { } primary && primary.Key != member.Key
            ? $"{member.Key} was demoted earlier: {primary.Key} is the primary."
            : null;
    }

    /// <summary>Why a cluster that another tool manages is not changed; null if there is no such tool. A sign on one member is enough.</summary>
    static PlanBlocker? ManagedElsewhere(ClusterTopology topology) =>
        topology.Members.Values.FirstOrDefault(member => OtherManagers.Of(member).Length > 0) is { } managed
            ? new(
                BlockerCode.ManagedElsewhere,
                $"{OtherManagers.Of(managed)} manages this cluster, as {managed.Key} reports: Ham4Db observes it and changes nothing."
            )
            : null;

    static PlanBlocker GroupDecides(ClusterMember member) =>
        new(
            BlockerCode.GroupReplicationManaged,
            $"{member.Key} is a member of the group {member.Snapshot.GroupName}, which elects its primary itself."
        );
}
