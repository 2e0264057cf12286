using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Work;

/// <summary>Shows what a recovery would do now, by the very planner that recoveries use.</summary>
internal static class RecoveryPreview
{
    /// <summary>The plan of a requested failover or repair, with the request's candidate.</summary>
    public static RecoveryPlan Of(ClusterView view, RecoveryRequest request) =>
        request.Kind is RecoveryKind.DeadPrimary
            ? Fails(view, request.Primary, request.Designated, request)
            : RecoveryPlanner.PlanRepair(
                request.Kind,
                view.Topology,
                request.Primary,
                view.Rules.Recovery,
                request.Designated
            );

    /// <summary>The plan if this primary, intermediate primary or member of a group were dead.</summary>
    /// <exception cref="OperationException">The instance is not a member of the cluster, or has no replicas.</exception>
    public static RecoveryPlan Fails(
        ClusterView view,
        InstanceKey failed,
        InstanceKey? candidate = null,
        RecoveryRequest? request = null
    )
    {
        if (!view.Topology.Members.TryGetValue(failed, out var member))
        {
            throw OperationException.Refused($"{failed} is not an instance of cluster {view.Record.Name}.");
        }
        var isPrimary = view.Topology.IsPrimary(failed) || view.Topology.IsCoPrimary(failed);
        if (!isPrimary && view.Topology.ReplicasOf(failed).Count == 0)
        {
            throw OperationException.Refused(
                $"{failed} is not a primary of cluster {view.Record.Name}, and has no replicas: its failure affects no other instance."
            );
        }
        var members = view.Topology.Members.Values.Select(m => m == member ? m with { IsLastCheckValid = false } : m);
        var topology = new ClusterTopology(view.Topology.ClusterId, members, view.Topology.Alias)
        {
            Desired = view.Topology.Desired,
        };
        // Who is ignored and what may be lost do not depend on who answers.
        var policy = view.Rules.Recovery with
        {
            IsForced = request is { IsForced: true },
            AcceptsLoss = request is { AcceptsLoss: true },
            Site = request?.Site,
            Unroutable = view.Record.Unroutable,
        };
        if (isPrimary && view.Record.ElectionWait is { } wait && !policy.IsForced)
        {
            return AwaitElection(RecoveryPlanner.PlanDeadPrimary(topology, failed, policy, candidate), wait);
        }

        var isInGroup = member.Snapshot.GroupName.Length > 0 && topology.ReplicasOf(failed).Count > 0;
        return isInGroup ? RecoveryPlanner.PlanDeadGroupMember(topology, failed, policy, candidate)
            : isPrimary ? RecoveryPlanner.PlanDeadPrimary(topology, failed, policy, candidate)
            : RecoveryPlanner.PlanDeadIntermediate(topology, failed, policy, candidate);
    }

    /// <summary>The plan of a switchover without its preflight, which needs the running servers.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="designated">The new primary; null leaves the choice to the planner.</param>
    /// <exception cref="OperationException">The instance is not one of the cluster.</exception>
    public static RecoveryPlan TakesOver(ClusterView view, InstanceKey? designated)
    {
        EnsureMember(view, designated);
        var policy = view.Rules.Recovery with { Unroutable = view.Record.Unroutable };
        return RecoveryPlanner.PlanSwitchover(view.Topology, policy, designated, choose: true);
    }

    /// <summary>Throws if an instance is named that is not one of the cluster.</summary>
    public static void EnsureMember(ClusterView view, InstanceKey? designated)
    {
        if (designated is { } key && !view.Topology.Members.ContainsKey(key))
        {
            throw OperationException.Refused($"{key} is not an instance of cluster {view.Record.Name}.");
        }
    }

    // The agents know the logs better than any probe, and the managers' steps would not run.
    private static RecoveryPlan AwaitElection(RecoveryPlan plan, string reason) =>
        plan with
        {
            Candidate = null,
            Steps = [],
            Verdicts = [],
            LostReplicas = [],
            Commits = null,
            Blockers = [new(BlockerCode.NoCandidate, reason)],
        };
}
