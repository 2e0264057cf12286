using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Writes into the term what discovery finds and what an operator changes by hand. Pure.</summary>
internal static class TermLearner
{
    /// <summary>The term after this observation.</summary>
    /// <param name="state">The decisions, with no recovery running.</param>
    /// <param name="topology">The cluster.</param>
    /// <param name="protection">The verdict on its protection; null if it has no agents and was never protected.</param>
    public static Term? Learn(ClusterState state, ClusterTopology topology, ClusterProtection? protection)
    {
        var term = LearnPrimary(state, topology);

        // While the primary is down, a member that is forgotten or undiscovered must not end what its failover relies on.
        if (term is null || protection is null || topology.FindAbsentMembers().Any())
        {
            return term;
        }

        // A fenced openGauss is down too, although its agent responds, and shows none of its settings.
        if (topology.Members.GetValueOrDefault(term.Key)?.IsKeptDown() == true)
        {
            return term;
        }
        return term with
        {
            IsProtected =
                protection.IsProtected
                || (term.IsProtected && protection.IsOnlyImpaired() && !CommitsAlone(topology, term)),
        };
    }

    /// <summary>
    /// The members of a protected cluster that a restart has left without a source.
    /// A restored server or a restored store causes that. They rejoin like former primaries.
    /// </summary>
    public static IEnumerable<ClusterMember> FindStrays(ClusterState state, ClusterTopology topology)
    {
        if (
            state is not { ActiveOperation: null, Term: { IsProtected: true, Election: null } term }
            || topology.Primary?.Key != term.Key
        )
        {
            return [];
        }

        var primary = topology.Members[term.Key].Snapshot;
        var isWorking = TrafficRoles.Observed(topology, state) == term.Key;
        var leftAt = state.LastRecovery is { } last && last.Epoch == term.Epoch ? last.StartedAt : term.At;
        return topology
            .Members.Values.Where(member => (isWorking && IsClosedStray(member)) || IsRestoredPrimary(member))
            .Where(member =>
                member
                    is {
                        IsLastCheckValid: true,
                        InMaintenance: false,
                        Downtime: null or { Reason: Downtime.LostInRecovery }
                    }
            )
            .Where(member => !member.IsDemoted && member.Key != term.Key && term.Precedes(member));

        bool IsClosedStray(ClusterMember member) =>
            !member.HasDeparted
            && (
                member.RestartedReadOnly
                || member.RestartedWithoutSource
                || HasForgottenRejoin(member)
                || WasReset(member)
            );

        // A rebuild that was lost with the store has installed a copy, and has not given it a source.
        bool WasReset(ClusterMember member) =>
            state.Desired.Find(member.Key) is { WasInterrupted: true }
            && member is { Key.Engine: DatabaseEngine.MySql, Snapshot: { IsReadOnly: true, IsReplica: false } };

        // No probe has seen it as a replica, so its restart shows no change of its role.
        bool HasForgottenRejoin(ClusterMember member) =>
            state.Desired.Find(member.Key) is { WasDemoted: true }
            && member is { Key.Engine: DatabaseEngine.MySql, Snapshot: { IsReadOnly: true, IsReplica: false } }
            && member.FindStart() > leftAt;

        // This observation takes any writable server for departed, so the stored state decides.
        bool IsRestoredPrimary(ClusterMember member) =>
            state.Desired.Find(member.Key) is not { HasDeparted: true }
            && Departures.IsAlone(topology, member)
            && OlderState.IsOnAbandonedTimeline(member, primary, leftAt);
    }

    // No failure leads to this, because a server gets its durability before it gets writes.
    private static bool CommitsAlone(ClusterTopology topology, Term term) =>
        topology.Members.GetValueOrDefault(term.Key) is { Snapshot.IsReadOnly: false } primary
        && IsCurrent(primary, term)
        && !ClusterTopology.CommitsWait(primary.Snapshot);

    private static Term? LearnPrimary(ClusterState state, ClusterTopology topology)
    {
        var term = state.Term;
        if (TrafficRoles.Observed(topology, state) is { } key)
        {
            var writer = topology.Members[key];
            term ??= new Term(key, At: default);
            return IsCurrent(writer, term)
                ? term with
                {
                    Key = key,
                    Inherited = key == term.Key ? term.Inherited : FindInherited(state, key),
                    Process = writer.Snapshot.StartedAt,
                    IsClosed = false,
                    OwedSince = null,
                }
                : term;
        }

        if (term is null || !topology.Members.TryGetValue(term.Key, out var holder) || !IsCurrent(holder, term))
        {
            return term;
        }

        var isOperatorsChoice =
            holder is { IsDemoted: false, RestartedReadOnly: false, Snapshot.IsReadOnly: true }
            && !term.OwesWritesTo(holder.Snapshot);
        return isOperatorsChoice ? term with { IsClosed = true, OwedSince = null } : term;
    }

    // The candidate of an unfinished failover can be seen writable before that failover is resumed.
    private static string FindInherited(ClusterState state, InstanceKey key) =>
        state.LastRecovery is { Kind: RecoveryKind.DeadPrimary } failover
        && state.Demoted.FirstOrDefault(demoted =>
            demoted.Key == state.Term?.Key && demoted.RecoveryUid == failover.Uid
        )
            is { WasProtected: true } old
        && old.Successor == key
            ? old.PromotedAt
            : "";

    private static bool IsCurrent(ClusterMember member, Term term) =>
        member.IsLastCheckValid
        && term.Precedes(member)
        && (term.OwedSince is null || member.LastChecked > term.OwedSince);
}
