using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// A replica that restarts during an interrupted promotion reconnects to the old primary, and can receive transactions
/// that the candidate lacks.
/// </summary>
internal static class LateArrivals
{
    /// <exception cref="PromotionUnsafeException">There is such a replica.</exception>
    public static void EnsureNone(RecoveryPlan plan, ClusterTopology topology)
    {
        if (
            topology.Members.GetValueOrDefault(plan.Candidate!.Value) is { IsLastCheckValid: true } candidate
            && topology
                .ReplicasOf(plan.OldPrimary)
                .FirstOrDefault(replica => InterruptedPromotion.HasMore(replica, candidate, plan))
                is { } ahead
        )
        {
            throw new PromotionUnsafeException(
                $"{ahead.Key} has received more from {plan.OldPrimary} than {candidate.Key}, which was not promoted."
            );
        }
    }

    /// <summary>Why a replica is left to its rejoin, because it has reconnected since the plan; null if it can move.</summary>
    public static async Task<string?> WhyNotMoveAsync(
        IUncheckedSession session,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        // Commits wait for this move, and a probe runs the user's own queries.
        if (await session.ReadReceiverProgressAsync(cancellationToken) is null)
        {
            return null;
        }

        var replica = await session.ProbeAsync(cancellationToken);
        var isAhead =
            replica.Replication is { } channel
            && channel.Source == plan.OldPrimary
            && GtidSet.TryParse(replica.GtidKind, plan.FindPlannedSet(), out var planned)
            && GtidSet.TryParse(replica.GtidKind, channel.RetrievedGtidSet, out var received)
            && !planned.IsEmpty
            && !planned.Contains(received);
        return isAhead ? $"{replica.Key} has received more from {plan.OldPrimary} than {plan.Candidate}." : null;
    }
}
