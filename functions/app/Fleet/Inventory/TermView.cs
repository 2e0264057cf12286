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
            ExecutedGtidSet = AddInherited(snapshot, term),
            Replicas = snapshot.Key.Engine == DatabaseEngine.OpenGauss ? FindMoved(state, snapshot) : snapshot.Replicas,
        };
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
        var snapshot = HasRejoinedUnseen(member, state)
            ? member.Snapshot with
            {
                IsReadOnly = true,
            }
            : Promoted(member, state);

        // A store that first saw an openGauss primary behind its fence knows none of its settings.
        if (member.IsUnseen || (member.IsKeptDown() && !snapshot.SemiSync.SourceEnabled))
        {
            return HasEveryWitness(member.Key, [.. members], state) ? WithDurability(snapshot, state) : snapshot;
        }

        if (
            member.IsLastCheckValid
            || member.Key.Engine != DatabaseEngine.MySql
            || state
                is not {
                    Term: { IsProtected: true } term,
                    Desired.Durability: { Acknowledgers: > 0, Safety: not null }
                }
            || term.Key != member.Key
        )
        {
            return snapshot;
        }

        // The snapshot does not list the replicas that connected after it, so each of them has to speak for itself.
        var areOthersSeen = members.All(other =>
            other.IsLastCheckValid
            || other.Key == member.Key
            || IsExcludedByPlan(other, state)
            || state.FindSite(other.Key) != state.FindSite(member.Key)
            || state.Demoted.Any(d => d.Key == other.Key)
        );
        var isComplete = term.Precedes(member) ? member.RestartedReadOnly : IsInheritanceKnown(state, term);
        return areOthersSeen && isComplete ? WithDurability(snapshot, state) : snapshot;
    }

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

    /// <summary>The value of <see cref="ClusterMember.IsExcludedByPlan"/>.</summary>
    public static bool IsExcludedByPlan(ClusterMember member, ClusterState state) =>
        state.Term is { IsProtected: true } term
        && !term.Precedes(member)
        && member.Snapshot.Replication?.Source != term.Key
        && FindPlan(state, term.Key) is { } plan
        && plan.Steps.Any(step =>
            step is { Kind: PlanStepKind.Repoint, Acknowledges: false } && step.Target == member.Key
        );

    /// <summary>The value of <see cref="ClusterMember.LostAtRestart"/>, with a loss that only the term reveals.</summary>
    public static string FindLost(ClusterMember member, IEnumerable<ClusterMember> members, ClusterState state) =>
        state.Term is { IsProtected: true, Inherited.Length: > 0 } term
        && term.Key == member.Key
        && term.Precedes(member)
        && LostInheritance.Find(member, members, term.Inherited) is { Length: > 0 } lost
            ? lost
            : RememberedLoss(member, state);

    /// <summary>What a probe has found the member to lack, unless an operator has chosen the cluster's data since.</summary>
    public static string RememberedLoss(ClusterMember member, ClusterState state) =>
        state.Term?.Voids(member) == true ? "" : member.LostAtRestart;

    /// <summary>Everything that a protected primary has acknowledged, if a failover has proven that; otherwise empty.</summary>
    /// <remarks>MySQL and MariaDB start read-only there, and a demoted server is never made writable.</remarks>
    public static string FindFinalSet(InstanceKey key, ClusterState state) =>
        key.Engine == DatabaseEngine.MySql
        && state.Term?.Key == key
        && state.Demoted.FirstOrDefault(demoted => demoted.Key == key)
            is { WasProtected: true, IsUnfenced: false } demotion
            ? demotion.PromotedAt
            : "";

    private static InstanceSnapshot WithDurability(InstanceSnapshot primary, ClusterState state)
    {
        var desired = state.Desired.Durability;
        var semiSync = primary.SemiSync with
        {
            IsAvailable = true,
            SourceEnabled = true,
            SourceActive = true,
            WaitForReplicaCount = Math.Max(desired.Acknowledgers, primary.SemiSync.WaitForReplicaCount),
            SynchronousStandbyNames = desired.StandbyNames,
            TimeoutMilliseconds = desired.Safety?.TimeoutMilliseconds ?? 0,
            IsLossless = desired.Safety?.IsLossless ?? true,
        };
        return primary with { SemiSync = semiSync };
    }

    // A new store knows a dead primary only from the agents' term, so every possible acknowledger must respond.
    private static bool HasEveryWitness(InstanceKey primary, List<ClusterMember> members, ClusterState state)
    {
        if (
            state is not { Term: { IsProtected: true } term, Desired.Durability.Acknowledgers: > 0 }
            || term.Key != primary
        )
        {
            return false;
        }

        var replicas = members.FindAll(member => member is { IsLastCheckValid: true, Snapshot.IsReplica: true });
        var areAllSeen = state
            .Desired.Members.Where(entry => entry.ExcludedBy != primary)
            .Select(entry => entry.Key)
            .Where(key => key != primary && state.FindSite(key) == state.FindSite(primary))
            .Except(state.Demoted.Select(demoted => demoted.Key))
            .All(key => replicas.Exists(replica => replica.Key == key));

        // Its predecessor acknowledged the commits that it inherited, and no replica may have fetched them yet.
        var isInheritanceSafe =
            term.Inherited.Length == 0
                ? state.Demoted.All(demoted => demoted.Key == primary)
                : replicas.Exists(replica => Holds(replica.Snapshot, term.Inherited));
        return areAllSeen && isInheritanceSafe;
    }

    private static bool Holds(InstanceSnapshot server, string transactions) =>
        GtidSet.TryParse(server.GtidKind, transactions, out var wanted)
        && GtidSet.TryParse(server.GtidKind, server.ExecutedGtidSet, out var held)
        && held.Contains(wanted);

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

    // A resumed switchover has not recorded its final position. Its old primary has everything, and may have rejoined.
    private static bool IsInheritanceKnown(ClusterState state, Term term) =>
        FindPlan(state, term.Key) switch
        {
            { UsesSemiSync: false } => false,
            _ when term.Inherited.Length > 0 => true,
            { Kind: RecoveryKind.PlannedTakeover } plan => state.Demoted.All(demoted => demoted.Key != plan.OldPrimary),
            _ => false,
        };

    private static string AddInherited(InstanceSnapshot snapshot, Term term) =>
        term is { IsProtected: true, Inherited.Length: > 0 }
        && GtidSet.TryParse(snapshot.GtidKind, term.Inherited, out var inherited)
        && GtidSet.TryParse(snapshot.GtidKind, snapshot.ExecutedGtidSet, out var seen)
            ? inherited.Union(seen).ToString()!
            : snapshot.ExecutedGtidSet;
}
