using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Network;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>G1, G3 and G4: every automatic promotion and every fence of the primary needs a cause.</summary>
internal static class PromotionRules
{
    private static readonly TimeSpan Instant = TimeSpan.FromMilliseconds(1);

    public static IEnumerable<Wrong> Judge(RoundFacts facts)
    {
        var automatic = facts.Promotions.Where(promotion => !promotion.IsByOperator && !IsRequested(facts, promotion));
        var fence = facts.Fences.Where(one => IsNeedless(facts, one)).Take(1);
        return automatic
            .SelectMany(promotion => OfPromotion(facts, promotion))
            .Concat(
                fence.Select(one => new Wrong(
                    WrongKind.StaleDecision,
                    $"The working primary {one.Server} was made read-only at {one.At.TotalSeconds:0.0}."
                ))
            );
    }

    private static bool IsRequested(RoundFacts facts, Promotion promotion) =>
        facts.Strikes.Any(strike => strike.Kind == FaultKind.Takeover && strike.At <= promotion.At)
        && facts.Recoveries.Any(recovery =>
            recovery.Kind == "plannedTakeover"
            && recovery.Failed == promotion.From
            && recovery.Successor == promotion.To
        );

    private static IEnumerable<Wrong> OfPromotion(RoundFacts facts, Promotion promotion)
    {
        var term = new Span(facts.TermStart(promotion.At), promotion.At);
        var troubles = facts
            .TroublesOf(promotion.From, term)
            .Where(trouble => !IsOvercome(facts, trouble, promotion))
            .ToList();
        var what = $"{promotion.To} replaced {promotion.From} at {promotion.At.TotalSeconds:0.0}";
        if (troubles.Count == 0)
        {
            var isStale = facts.Strikes.Any(strike =>
                strike.Kind is FaultKind.ClockStep or FaultKind.ManagerRestore or FaultKind.SqlFailback
                && strike.At <= promotion.At
            );
            yield return new Wrong(
                isStale ? WrongKind.StaleDecision : WrongKind.NeedlessFailover,
                $"{what}, although it was working."
            );
            yield break;
        }
        if (!troubles.Any(trouble => HadQuorum(facts, promotion, trouble.Span.Common(term).From)))
        {
            yield return new Wrong(
                WrongKind.MinorityPromotion,
                $"{what}, although no manager had a majority of witnesses."
            );
        }
        // A reset cannot be told from a process that has ended.
        if (troubles.Any(trouble => trouble.IsCrash || trouble.Cut?.Mode == CutMode.Reject))
        {
            yield break;
        }
        if (WhyImpatient(facts, promotion, troubles) is { } why)
        {
            yield return new Wrong(WrongKind.NeedlessFailover, $"{what}, although {why}.");
        }
    }

    /// <summary>The primary went back to work after a trouble, which therefore is no cause for a later failover.</summary>
    private static bool IsOvercome(RoundFacts facts, Strike trouble, Promotion promotion)
    {
        var later = new Span(trouble.Span.To + (2 * Rules.InFlight), promotion.At);
        return !trouble.IsSetback
            && facts.Acknowledged.Any(row => row.Server == promotion.From && later.Contains(row.SentAt));
    }

    private static string? WhyImpatient(RoundFacts facts, Promotion promotion, List<Strike> troubles)
    {
        if (troubles.All(trouble => facts.SilencedBy(trouble) > Rules.MostSimultaneousFailovers))
        {
            return $"{facts.SilencedBy(troubles[0])} primaries were silent together";
        }
        var tolerance = troubles.Min(facts.ToleranceFor);
        var silences = Span.Join(
            troubles.Select(trouble => trouble.Span.Common(new Span(TimeSpan.Zero, promotion.At))),
            Rules.SilenceError
        );
        var enough = silences.Where(silence => silence.Length >= tolerance - Rules.SilenceError).ToList();
        if (enough.Count == 0)
        {
            return $"it was silent for only {Span.Longest(silences)} of a tolerance of {tolerance.TotalSeconds:0} s";
        }
        var back = new Span(silences[^1].To, promotion.At);
        var seen = Span.Longest(
            facts.While(back, moment => facts.Managers.All(manager => facts.IsReady(manager, moment)))
        );

        // A primary that its agent keeps suspended does not return when the link does.
        var staysSuspended =
            facts.Settings.HasAgents
            && !facts.Acknowledged.Any(row => row.Server == promotion.From && back.Contains(row.SentAt));
        return seen.Length > Rules.InFlight + (staysSuspended ? Rules.LeaseWait : TimeSpan.Zero)
            ? $"it had been back intact for {back}"
            : null;
    }

    /// <summary>Whether at some moment since a trouble began a manager could count a majority of witnesses.</summary>
    private static bool HadQuorum(RoundFacts facts, Promotion promotion, TimeSpan since)
    {
        var old = promotion.From;
        var followings = facts
            .Followings.Where(one =>
                one.Source == old && one.Span.Overlaps(new Span(facts.TermStart(promotion.At), promotion.At))
            )
            .ToList();
        var replicas = followings.Select(one => one.Replica).Distinct().ToList();
        // The primary could have reported a replica gone only if that one was lost before the trouble.
        var counted = followings
            .Where(one =>
                one.Span.Overlaps(new Span(since - Rules.SilenceError, since))
                && facts.Reaches(one.Replica, old, since - Instant)
            )
            .Select(one => one.Replica)
            .ToList();

        bool HasMajority(string manager, TimeSpan moment)
        {
            // Under elections, a crashed primary starts inert, and serves no replica until it is elected again.
            var isImpaired = facts.Strikes.Any(strike =>
                strike.Host == old
                && (
                    (strike.ImpairsHost && strike.Span.Contains(moment))
                    || (facts.Round.IsProtected && strike.IsCrash && new Span(since, moment).Overlaps(strike.Span))
                )
            );
            var witnesses = replicas
                .Where(replica =>
                    facts.Reaches(manager, replica, moment) && (isImpaired || !facts.Reaches(replica, old, moment))
                )
                .ToList();
            var hasStore = facts.Round.Placement.Store is null || facts.Reaches(manager, Addresses.Store, moment);
            var members = facts.Servers.Count(server => facts.Reaches(manager, server, moment));
            var current = facts.Strikes.Where(strike => strike.Span.Contains(moment)).ToList();
            var isConfirmedByAgent =
                facts.Settings.HasAgents
                && witnesses.Count > 0
                && current.Exists(strike => strike.Host == old && (strike.IsCrash || strike.Kind == FaultKind.Restart))
                && !current.Exists(strike => strike.Cut?.Separates(manager, old) == true);
            return (replicas.Count == 0 || isConfirmedByAgent || witnesses.Count * 2 > counted.Union(witnesses).Count())
                && (hasStore || members * 2 > facts.Servers.Count);
        }

        return facts
                .While(new Span(since, promotion.At), moment =>
                    facts.Managers.Any(manager => HasMajority(manager, moment))
                )
                .Count > 0;
    }

    private static bool IsNeedless(RoundFacts facts, Fence fence)
    {
        var term = new Span(facts.TermStart(fence.At), fence.At);
        var next = facts.Promotions.FirstOrDefault(promotion => promotion.At >= fence.At);
        // The rule for promotions judges a fence that is a step of one. A commit can date that before the judge's look.
        var isStep =
            (next is not null && next.At - fence.At <= Rules.InFlight) || facts.PrimaryAt(fence.At) != fence.Server;
        var recent = new Span(fence.At - Rules.Outage, fence.At).Common(term);
        var hasTrouble =
            facts.TroublesOf(fence.Server, recent).Any()
            || facts.TroublesOf(fence.Server, term).Any(strike => strike.IsSetback);
        var isRequested = facts.Strikes.Any(strike =>
            strike.Kind is FaultKind.Takeover or FaultKind.SqlFailback
            && strike.Span.Overlaps(recent)
            && strike.At < fence.At
            && strike.Span.To > term.From
            && strike.Host == fence.Server
        );
        return !isStep && !hasTrouble && !isRequested;
    }
}
