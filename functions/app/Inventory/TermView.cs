using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.State.Clusters;

namespace Ham4Db.Functions.Inventory;

/// <summary>Completes a primary's snapshot with what its term says, where no probe has seen it accept writes. Pure.</summary>
internal static class TermView
{
    /// <summary>A new primary that dies before its first probe is a dead primary, and not a replica of the old one.</summary>
    public static InstanceSnapshot Promoted(ClusterMember member, ClusterState state)
    {
        var snapshot = member.Snapshot;
        if (state.Term is not { } term || term.Key != snapshot.Key || term.Precedes(member))
        {
            return snapshot;
        }

        // Its successor is to wait for replicas as it was made to.
        var semiSync =
            FindPlan(state, snapshot.Key) is { UsesSemiSync: true } plan
            && plan.Commits?.Outcome != CommitOutcome.Degraded
                ? snapshot.SemiSync with
                {
                    SourceEnabled = true,
                    WaitForReplicaCount = plan.SemiSyncWaitCount ?? snapshot.SemiSync.WaitForReplicaCount,
                }
                : snapshot.SemiSync;
        return snapshot with { Replication = null, IsReadOnly = false, SemiSync = semiSync };
    }

    /// <summary>
    /// In a protected cluster, a server starts read-only and gets its durability before it gets writes. The commits of
    /// a lost primary have therefore waited, even if its last probe came before that grant.
    /// </summary>
    /// <param name="member">The member.</param>
    /// <param name="members">All members.</param>
    /// <param name="state">The decisions.</param>
    public static InstanceSnapshot Granted(ClusterMember member, IEnumerable<ClusterMember> members, ClusterState state)
    {
        var snapshot = Promoted(member, state);
        if (
            member.IsLastCheckValid
            || member.Key.Engine != DatabaseEngine.MySql
            || state
                is not {
                    Term: { IsProtected: true } term,
                    Desired.Durability: { Acknowledgers: > 0, Safety: { } safety } desired
                }
            || term.Key != member.Key
        )
        {
            return snapshot;
        }

        // The snapshot does not list the replicas that connected after it, so each of them has to speak for itself.
        var areOthersSeen = members.All(other =>
            other.IsLastCheckValid || other.Key == member.Key || state.Demoted.Any(d => d.Key == other.Key)
        );
        var executed = term.Precedes(member) ? FindRestartedSet(member) : FindPromotedSet(state, snapshot);
        if (!areOthersSeen || executed is null)
        {
            return snapshot;
        }

        var semiSync = snapshot.SemiSync with
        {
            SourceEnabled = true,
            SourceActive = true,
            WaitForReplicaCount = Math.Max(desired.Acknowledgers, snapshot.SemiSync.WaitForReplicaCount),
            TimeoutMilliseconds = safety.TimeoutMilliseconds,
            IsLossless = safety.IsLossless,
        };
        return snapshot with { SemiSync = semiSync, ExecutedGtidSet = executed };
    }

    private static RecoveryPlan? FindPlan(ClusterState state, InstanceKey successor) =>
        state.LastRecovery is { } last && last.Successor == successor ? last.Plan : null;

    private static string? FindRestartedSet(ClusterMember member) =>
        member.RestartedReadOnly ? member.Snapshot.ExecutedGtidSet : null;

    /// <returns>What was acknowledged before the promotion, unless a member has that; null if it is unknown.</returns>
    private static string? FindPromotedSet(ClusterState state, InstanceSnapshot snapshot)
    {
        var plan = FindPlan(state, snapshot.Key);

        // A switchover plans before the positions are final, but its old primary has everything, and may have rejoined.
        if (plan is { Kind: RecoveryKind.PlannedTakeover, UsesSemiSync: true })
        {
            return state.Demoted.Any(demoted => demoted.Key == plan.OldPrimary) ? null : snapshot.ExecutedGtidSet;
        }

        var promotedAt = plan?.Steps.FirstOrDefault(step => step.Kind == PlanStepKind.WaitForApply)?.GtidSet;
        return
            plan is { Kind: RecoveryKind.DeadPrimary, UsesSemiSync: true }
            && promotedAt is { Length: > 0 }
            && GtidSet.TryParse(snapshot.GtidKind, promotedAt, out var promoted)
            && GtidSet.TryParse(snapshot.GtidKind, snapshot.ExecutedGtidSet, out var seen)
            ? promoted.Union(seen).ToString()
            : null;
    }
}
