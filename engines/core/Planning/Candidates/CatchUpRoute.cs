using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>From whom a candidate fetches what it lacks before it is promoted.</summary>
/// <param name="Stops">The siblings, in order, each with what the candidate has after it.</param>
/// <param name="Reached">What the candidate has in the end.</param>
sealed record CatchUpRoute(IReadOnlyList<(InstanceKey Source, GtidSet Reached)> Stops, GtidSet Reached)
{
    /// <summary>Goes to whoever has most of what is lacking, until nothing is lacking or nobody has more.</summary>
    public static CatchUpRoute Find(FailoverContext context, ClusterMember candidate, GtidSet held, GtidSet wanted)
    {
        List<(InstanceKey Source, GtidSet Reached)> stops = [];
        var unobtainable = wanted.CountBeyond(held.Union(context.Offered(held.Kind)));
        while (BestStop(context, candidate, held, wanted, unobtainable) is { } best)
        {
            held = best.Reached;
            stops.Add(best);
        }

        return new CatchUpRoute(stops, held);
    }

    /// <summary>
    /// The route to the previous primary, if its successor has failed before any replica had what it inherited; otherwise
    /// null. That server must have nothing else, or the fetch would make the candidate diverge from the failed primary.
    /// </summary>
    /// <param name="context">The failover.</param>
    /// <param name="candidate">The candidate.</param>
    /// <param name="held">What it has.</param>
    /// <param name="wanted">Everything that the failed primary and its replicas are known to have had.</param>
    public static CatchUpRoute? FindPredecessor(
        FailoverContext context,
        ClusterMember candidate,
        GtidSet held,
        GtidSet wanted
    )
    {
        if (
            context
                is not {
                    ChangesSite: false,
                    Old: { HoldsProtectedTerm: true, Key.Engine: not DatabaseEngine.OpenGauss }
                }
            || !GtidSet.TryParse(held.Kind, context.Old.InheritedGtidSet, out var inherited)
            || !inherited.Contains(wanted.Union(held))
        )
        {
            return null;
        }

        foreach (
            var former in context
                .Topology.SiteOf(context.Old)
                .Where(member => member.Key != context.Old.Key && IsFrozen(member))
        )
        {
            if (
                GtidSet.TryParse(held.Kind, former.Snapshot.ExecutedGtidSet, out var offer)
                && offer.Contains(inherited)
                && inherited.Contains(offer)
                && CanServe(context, candidate, held, former, offer)
            )
            {
                return new([(former.Key, offer)], offer);
            }
        }

        return null;
    }

    // PostgreSQL writes WAL unless it is in recovery.
    static bool IsFrozen(ClusterMember former) =>
        former
            is {
                IsLastCheckValid: true,
                WasReplacedWithoutLoss: true,
                InMaintenance: false,
                LostAtRestart: "",
                Snapshot: { IsReplica: false, IsReadOnly: true }
            }
        && (former.Key.Engine == DatabaseEngine.MySql || former.Snapshot.IsSuperReadOnly);

    static (InstanceKey Source, GtidSet Reached)? BestStop(
        FailoverContext context,
        ClusterMember candidate,
        GtidSet held,
        GtidSet wanted,
        long unobtainable
    )
    {
        var (best, least) = (((InstanceKey Source, GtidSet Reached)?)null, wanted.CountBeyond(held));
        if (least == unobtainable)
        {
            return null;
        }
        foreach (
            var (member, offer) in context
                .Offers(held.Kind)
                .Where(o => o.Member.Key != candidate.Key && !held.Contains(o.Offer))
        )
        {
            var reached = held.Union(offer);
            var left = wanted.CountBeyond(reached);
            if (left >= least || !CanServe(context, candidate, held, member, offer))
            {
                continue;
            }
            (best, least) = ((member.Key, reached), left);
            if (left == unobtainable)
            {
                break;
            }
        }

        return best;
    }

    static bool CanServe(
        FailoverContext context,
        ClusterMember candidate,
        GtidSet held,
        ClusterMember sibling,
        GtidSet offer
    ) =>
        candidate.Snapshot.Replication?.UsesGtid == true
        && ReplicationCompatibility.CanReplicateFrom(candidate, sibling, context.Policy).Can
        && ReplicationCompatibility.WhyNotByGtid(
            held,
            sibling.Key,
            offer,
            ReplicationCompatibility.PurgedBy(sibling.Snapshot)
        )
            is null;
}
