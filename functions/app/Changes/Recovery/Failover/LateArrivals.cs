using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// A replica that restarts during an interrupted promotion reconnects to the old primary, and can receive transactions
/// that the candidate lacks.
/// </summary>
public sealed class LateArrivals(RecoveryTimeline timeline)
{
    private const string Step = "leave-behind";

    /// <summary>Records such replicas if no client can have seen those transactions commit.</summary>
    /// <exception cref="PromotionUnsafeException">A client can have, or the promotion can still be undone.</exception>
    public async Task EnsureHarmlessAsync(
        RecoveryStepInput input,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        var plan = input.Plan!;
        if (topology.Members.GetValueOrDefault(plan.Candidate!.Value) is not { IsLastCheckValid: true } candidate)
        {
            return;
        }

        foreach (
            var ahead in topology
                .ReplicasOf(plan.OldPrimary)
                .Where(r => InterruptedPromotion.HasMore(r, candidate, plan))
        )
        {
            var description = $"{ahead.Key} has received more from {plan.OldPrimary} than {candidate.Key}";

            // Once a replica may have followed the candidate, an undo could lose the candidate's own commits.
            var moved = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Repoint, cancellationToken);
            if (moved.Count == 0 || !HasEveryAcknowledged(candidate, topology.Members[plan.OldPrimary]))
            {
                throw new PromotionUnsafeException($"{description}, which was not promoted.");
            }

            var message = $"{description}. No client saw that commit, so it is exported and the replica is rebuilt.";
            await timeline.RecordAsync(input.Ticket, Step, ahead.Key, message, error: "");
        }
    }

    /// <summary>The recovery without the moves of the recorded replicas, which rejoin like any that missed a failover.</summary>
    public async Task<RecoveryStepInput> LeaveBehindAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var ahead = await timeline.BegunAsync(input.Ticket, Step, cancellationToken);
        var steps = input.Plan!.Steps.Where(step => step.Kind != PlanStepKind.Repoint || !ahead.Contains(step.Target));
        return input with { Plan = input.Plan with { Steps = [.. steps] } };
    }

    /// <summary>Why a replica is left to its rejoin, because it has reconnected since the plan; null if it can move.</summary>
    internal static async Task<string?> WhyNotMoveAsync(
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

    private static bool HasEveryAcknowledged(ClusterMember candidate, ClusterMember old) =>
        old.FinalGtidSet.Length > 0
        && GtidSet.TryParse(candidate.Snapshot.GtidKind, old.FinalGtidSet, out var acknowledged)
        && GtidSet.TryParse(candidate.Snapshot.GtidKind, candidate.Snapshot.ExecutedGtidSet, out var held)
        && held.Contains(acknowledged);
}
