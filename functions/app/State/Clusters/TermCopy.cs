using Ham4Db.Core.Planning;
using Ham4Db.Functions.State.Recovery;

namespace Ham4Db.Functions.State.Clusters;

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
                Members =
                [
                    .. MembersOf(state)
                        .Select(key => new DesiredMember { Key = key, WasInterrupted = IsInterrupted(state, key) }),
                ],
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
    public static bool IsNewer(ClusterState one, ClusterState other) => VersionOf(one).CompareTo(VersionOf(other)) > 0;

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
            .MaxBy(VersionOf);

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
            && MembersOf(before).SequenceEqual(MembersOf(after))
            && MembersOf(after).TrueForAll(key => IsInterrupted(before, key) == IsInterrupted(after, key))
            && before
                .Demoted.Select(demoted => demoted.Key)
                .SequenceEqual(after.Demoted.Select(demoted => demoted.Key));
        return isKept && !isSame ? after with { TermRevision = after.TermRevision + 1 } : after;
    }

    private static List<InstanceKey> MembersOf(ClusterState state) =>
        [
            .. state
                .Desired.Members.Select(member => member.Key)
                .Union(state.Demoted.Select(demoted => demoted.Key))
                .Union(state.Term is { } term ? [term.Key] : [])
                .Order(),
        ];

    // Without this, a new store would take a replica that a recovery has stopped for an operator's choice.
    private static bool IsInterrupted(ClusterState state, InstanceKey key) =>
        state.Desired.Find(key) is { WasInterrupted: true };

    // Restarts are counted by each store.
    private static DesiredDurability DurabilityOf(ClusterState state) =>
        state.Desired.Durability with
        {
            ConfirmedAtRestart = null,
        };

    private static RecoveryRecord? FindChange(ClusterState state) =>
        state.ActiveRecovery is { } active && active.Kind.ChangesPrimary() ? active : null;
}
