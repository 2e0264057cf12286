using Ham4Db.Core.Protection;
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

        // The settings of a server that is down are a guess, and elections are needed most while it is.
        if (state.HoldsElections() && topology.Members.Values.Any(member => !member.IsLastCheckValid))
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

    private static bool IsCurrent(ClusterMember member, Term term) =>
        member.IsLastCheckValid
        && term.Precedes(member)
        && (term.OwedSince is null || member.LastChecked > term.OwedSince);
}
