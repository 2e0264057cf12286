using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

public static partial class RecoveryPlanner
{
    /// <summary>Plans that a read-only primary accepts writes. Never where another instance accepts them as a primary, or may do so unseen.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="primary">The read-only primary.</param>
    public static RecoveryPlan PlanReadOnlyPrimary(ClusterTopology topology, InstanceKey primary)
    {
        primary = topology.CanonicalKey(primary);
        var plan = NoRoleChanges(RecoveryKind.ReadOnlyPrimary, topology, primary);
        if (WhyNoPrimary(topology, primary) is { } blocker)
        {
            return Refuse(plan, topology, blocker);
        }
        var member = topology.Members[primary];
        if (member.IsDemoted)
        {
            return Refuse(
                plan,
                topology,
                new(BlockerCode.NotThePrimary, $"{primary} was demoted in an earlier failover.")
            );
        }
        if (topology.Primary?.Key != primary)
        {
            return Refuse(
                plan,
                topology,
                new(BlockerCode.NotThePrimary, $"{topology.Primary?.Key} is the current primary.")
            );
        }
        if (IsGroupMember(member))
        {
            return Refuse(plan, topology, GroupDecides(member));
        }
        if (!member.IsLastCheckValid)
        {
            return Refuse(plan, topology, new(BlockerCode.PrimaryUnreachable, $"{primary} cannot be reached."));
        }
        if (!member.Snapshot.IsReadOnly)
        {
            return Refuse(plan, topology, new(BlockerCode.AlreadyWritable, $"{primary} accepts writes already."));
        }

        if (member.RestartedReadOnly && OlderState.HasLostTransactions(topology, member))
        {
            return Refuse(
                plan,
                topology,
                new(
                    BlockerCode.DataLoss,
                    $"{primary} has restarted without transactions that its replicas have. To replace it, run 'ham4db failover {primary} --force'."
                )
            );
        }

        // A replica that is writable is no primary: no client is sent there. One that was cut off from the cluster may be one to its clients.
        var others = topology
            .Members.Values.Where(m =>
                m.Key != primary
                && topology.CanonicalKey(m.Key) == m.Key
                && !m.Snapshot.IsReadOnly
                && !m.HasDeparted
                && (topology.IsPrimary(m.Key) || topology.IsCoPrimary(m.Key) || topology.SourceOf(m.Key) is null)
            )
            .ToList();
        if (others.Where(m => m.IsLastCheckValid).Select(m => m.Key).ToList() is [_, ..] writable)
        {
            return Refuse(
                plan,
                topology,
                new(
                    BlockerCode.SeveralPrimaries,
                    $"These accept writes as a primary: {string.Join(", ", writable)}. Make them read-only or replicas first."
                )
            );
        }
        if (others.Where(m => !m.IsDemoted).Select(m => m.Key).ToList() is [_, ..] unseen)
        {
            return Refuse(
                plan,
                topology,
                new(
                    BlockerCode.MayBeWritable,
                    $"{string.Join(", ", unseen)} cannot be reached, and accepted writes when it was last seen: it may do so still. Bring it back, or forget it."
                )
            );
        }

        var wanted = topology.Desired.Durability.Acknowledgers;
        var lost = wanted > member.Snapshot.SemiSync.CountRequired() ? wanted : 0;
        var step =
            lost > 0
                ? $"Enable semi-synchronous replication on {primary} again, and make it writable."
                : $"Make {primary} writable.";
        return plan with
        {
            Candidate = primary,
            CandidateStartedAt = member.Snapshot.StartedAt,
            UsesSemiSync = lost > 0,
            SemiSyncSafety = topology.Desired.Durability.Safety?.NeededBy(member.Snapshot),
            SemiSyncWaitCount = lost > member.Snapshot.SemiSync.WaitForReplicaCount ? lost : null,
            Verdicts =
            [
                .. topology
                    .Members.Keys.Where(k => k != primary)
                    .Select(k => new CandidateVerdict(k, false, false, $"{primary} stays the primary.")),
            ],
            Steps = [new(1, PlanStepKind.MakeWritable, primary, null, step)],
        };
    }
}
