using Ham4Db.Core.Operations;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Records;

/// <summary>The decisions about the primary that the agents of a protected cluster keep. Pure.</summary>
public static class TermCopy
{
    /// <summary>The part of the decisions that agents keep.</summary>
    public static ClusterState Of(ClusterState state)
    {
        var active = FindChange(state);
        return new ClusterState
        {
            Term = state.Term,
            Desired = new()
            {
                Durability = DurabilityOf(state),
                Placement = state.Desired.Placement,
                Members = EntriesOf(state),
            },
            TermRevision = state.TermRevision,
            Demoted = state.Demoted,
            Unsettled = state.Unsettled,
            LastRecovery = state.LastRecovery,
            ActiveRecovery = active,
            Work = active is null ? null : state.Work,
        };
    }

    /// <summary>Orders the decisions: the epoch of the latest recovery, and then the revision.</summary>
    public static (long Epoch, long Revision) VersionOf(ClusterState state) =>
        (Math.Max(state.Term?.Epoch ?? 0, (FindChange(state) ?? state.LastRecovery)?.Epoch ?? 0), state.TermRevision);

    /// <summary>Whether the first decisions are later than the second.</summary>
    public static bool IsNewer(ClusterState one, ClusterState other) => RankOf(one).CompareTo(RankOf(other)) > 0;

    /// <summary>The server that an unfinished change of the primary may have promoted.</summary>
    public static InstanceKey? FindCandidate(ClusterState copy) =>
        (copy.ActiveRecovery ?? copy.Unsettled?.Recovery)?.Plan?.Candidate;

    /// <summary>
    /// The newest copy for which a majority of its own members has answered. A former primary that was discovered alone
    /// still has the term that made it the primary.
    /// </summary>
    public static ClusterState? FindNewest(IReadOnlyDictionary<InstanceKey, ClusterState?> answers) =>
        answers
            .Values.OfType<ClusterState>()
            .Where(copy =>
                copy.Term is not null && MembersOf(copy).Count(answers.ContainsKey) * 2 > MembersOf(copy).Count
            )
            .MaxBy(RankOf);

    /// <summary>A decision with the next revision if it changes what agents keep.</summary>
    public static ClusterState Revise(ClusterState before, ClusterState after)
    {
        // Once agents have a copy, it stays current, so that no later store learns an outdated one.
        var isKept = before.TermRevision > 0 || after.Term is { IsProtected: true };
        var isSame =
            before.Term == after.Term
            && FindChange(before) == FindChange(after)
            && DurabilityOf(before) == DurabilityOf(after)
            && before.Desired.Placement == after.Desired.Placement
            && EntriesOf(before).SequenceEqual(EntriesOf(after))
            && before
                .Demoted.Select(demoted => demoted.Key)
                .SequenceEqual(after.Demoted.Select(demoted => demoted.Key));
        return isKept && !isSame ? after with { TermRevision = after.TermRevision + 1 } : after;
    }

    // Any number of later recoveries cannot make up for a promotion that their manager has missed.
    // A new store's recoveries raise its epoch too, but have decided nothing until they have a plan.
    private static (long Promotion, bool HasDecided, (long, long) Version) RankOf(ClusterState state) =>
        (PromotionOf(state), state.TermRevision > 0 || FindOpenChange(state)?.Plan is not null, VersionOf(state));

    private static long PromotionOf(ClusterState state) => state.Term?.Epoch ?? 0;

    private static RecoveryRecord? FindOpenChange(ClusterState state) =>
        FindChange(state) ?? state.FindUnsettled()?.Recovery;

    /// <summary>Whether the reconciler is working on a replica that was running, and may have stopped it.</summary>
    public static bool IsBeingRepaired(ClusterState state, InstanceKey key) =>
        state.ActiveOperation is { Request: { Kind: OperationKind.Reconcile } request }
        && request.Instance == key
        && state.Desired.Find(key) is { Source: not null, Seen.IsStarted: true };

    /// <summary>The servers whose agents keep the term.</summary>
    internal static List<InstanceKey> MembersOf(ClusterState state) =>
        [
            .. state
                .Desired.Members.Select(member => member.Key)
                .Union(state.Demoted.Where(demoted => !demoted.IsForgotten).Select(demoted => demoted.Key))
                .Union(state.Term is { } term ? [term.Key] : [])
                .Order(),
        ];

    private static List<DesiredMember> EntriesOf(ClusterState state) =>
        MembersOf(state)
            .ConvertAll(key => new DesiredMember
            {
                Key = key,
                // Without this, a new store would take a replica that Ham4Db has stopped or reset for an operator's choice.
                WasInterrupted =
                    state.Desired.Find(key) is { WasInterrupted: true }
                    || IsBeingRepaired(state, key)
                    || state.IsRebuilding(key),
                ExcludedBy = state.Desired.Find(key)?.ExcludedBy,
            });

    // Restarts are counted by each store.
    private static DesiredDurability DurabilityOf(ClusterState state) =>
        state.Desired.Durability with
        {
            ConfirmedAtRestart = null,
        };

    private static RecoveryRecord? FindChange(ClusterState state) =>
        state.ActiveRecovery is { } active && active.Kind.ChangesPrimary() && !state.HoldsElections() ? active : null;
}
