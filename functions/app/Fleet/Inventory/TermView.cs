using Ham4Db.Core.Analysis;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Fleet;

/// <summary>Completes a primary's snapshot with what its term says, where no probe has seen it accept writes. Pure.</summary>
internal static class TermView
{
    /// <summary>Whether a member is the primary, and has not been probed since its promotion ended.</summary>
    public static bool PredatesPromotion(ClusterMember member, ClusterState state) =>
        state.Term is { } term && term.Key == member.Key && !term.Precedes(member);

    /// <summary>A new primary that dies before its first probe is a dead primary, and not a replica of the old one.</summary>
    public static InstanceSnapshot Promoted(ClusterMember member, ClusterState state)
    {
        var snapshot = member.Snapshot;
        if (state.Term is not { } term || !PredatesPromotion(member, state))
        {
            return snapshot;
        }

        // Its successor is to wait for replicas as it was made to.
        // A later recovery replaces the plan, but a protected term implies the same.
        var plan = FindPlan(state, snapshot.Key);
        var waits = plan is null
            ? term.IsProtected && state.Desired.Durability.Acknowledgers > 0
            : plan is { UsesSemiSync: true, Commits: not { Outcome: CommitOutcome.Degraded } };
        var semiSync = waits
            ? snapshot.SemiSync with
            {
                SourceEnabled = true,
                WaitForReplicaCount = plan?.SemiSyncWaitCount ?? snapshot.SemiSync.WaitForReplicaCount,
                SynchronousStandbyNames = plan?.StandbyNames ?? snapshot.SemiSync.SynchronousStandbyNames,
            }
            : snapshot.SemiSync;
        return snapshot with
        {
            Replication = null,
            IsReadOnly = false,
            IsSuperReadOnly = false,
            SemiSync = semiSync,
            Replicas = snapshot.Key.Engine == DatabaseEngine.OpenGauss ? FindMoved(state, snapshot) : snapshot.Replicas,
        };
    }

    /// <summary>A member's snapshot, with the role that it has had since its last probe.</summary>
    public static InstanceSnapshot WithRole(ClusterMember member, ClusterState state) =>
        HasRejoinedUnseen(member, state) ? member.Snapshot with { IsReadOnly = true } : Promoted(member, state);

    /// <summary>
    /// A primary that was restored to a state from before its promotion follows its predecessor again. The term says
    /// that it is the primary, so it counts as a lost one, with the snapshot of the process that accepted writes.
    /// </summary>
    public static IReadOnlyCollection<ClusterMember> WithReverted(
        IReadOnlyCollection<ClusterMember> members,
        ClusterState state
    )
    {
        if (
            members.FirstOrDefault(member => member.BeforeReverting is not null) is not { } restarted
            || !IsReverted(restarted, members, state)
        )
        {
            return members;
        }

        var lost = restarted.BeforeReverting! with
        {
            IsReverted = true,
            LostAtRestart = OlderState.Lost(
                restarted.Snapshot,
                members.SelectMany(member => OlderState.SetsOf(member.Snapshot))
            ),
            IsLastCheckValid = false,
            IsLastCheckPartial = false,
            LastChecked = restarted.LastChecked,
            LastCheckError = $"{restarted.Key} has restarted as a replica, with data from before its promotion",
        };
        return [.. members.Select(member => member.Key == lost.Key ? lost : member)];
    }

    /// <summary>What a probe has found the member to lack, unless an operator has chosen the cluster's data since.</summary>
    public static string RememberedLoss(ClusterMember member, ClusterState state) =>
        state.Term?.Voids(member) == true ? "" : member.LostAtRestart;

    // A switchover restarts its old primary as a replica too, and so may an operator who promotes another server.
    private static bool IsReverted(ClusterMember restarted, IEnumerable<ClusterMember> members, ClusterState state)
    {
        var others = members.Where(member => member.Key != restarted.Key).ToList();
        var isReplaced =
            state.Demoted.Any(demoted => demoted.Key == restarted.Key && !demoted.ReturnedStale)
            && state.ActiveRecovery?.Code != AnalysisCode.OutdatedPrimary;

        // Unless its commits waited, its replicas may lack some that it still has, so an operator has to choose.
        var isReplaceable =
            state.Term is { IsProtected: true } || ClusterTopology.CommitsWait(restarted.BeforeReverting!.Snapshot);
        return state.Term?.Key == restarted.Key
            && !isReplaced
            && isReplaceable
            && !others.Exists(member => member.Snapshot.Condition?.State == ServerState.Changing)
            && others.Exists(member => member.Snapshot.Replication?.Source == restarted.Key)
            && !others.Exists(member =>
                member is { IsLastCheckValid: true, Snapshot: { IsReadOnly: false, IsReplica: false } }
                && !state.Demoted.Any(demoted => demoted.Key == member.Key)
            );
    }

    // Its snapshot still shows a writable primary, but only a read-only server completes a rejoin.
    private static bool HasRejoinedUnseen(ClusterMember member, ClusterState state) =>
        member is { IsLastCheckValid: false, Snapshot.IsReplica: false }
        && state.Term?.Key != member.Key
        && state.Desired.Find(member.Key) is { WasDemoted: true }
        && state.Demoted.All(demoted => demoted.Key != member.Key);

    // Only the standbys that it had can show that an openGauss primary has restarted with stale data.
    private static List<InstanceKey> FindMoved(ClusterState state, InstanceSnapshot successor) =>
        [
            .. state
                .Demoted.Where(demoted => demoted.Successor == successor.Key)
                .SelectMany(demoted => demoted.Moved)
                .Union(successor.Replicas)
                .Where(key => key != successor.Key),
        ];

    private static RecoveryPlan? FindPlan(ClusterState state, InstanceKey successor) =>
        state.LastRecovery is { } last && last.Successor == successor ? last.Plan : null;
}
