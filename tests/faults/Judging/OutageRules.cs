using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Manager;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>G3 to G8: an outage ends in time or has a true reason, and is never shown as healthy.</summary>
internal static class OutageRules
{
    public static IEnumerable<Wrong> Judge(RoundFacts facts)
    {
        if (FindFalseSuccess(facts) is { } success)
        {
            yield return new Wrong(
                WrongKind.FalseSuccess,
                $"No commit was acknowledged after this success: {success}."
            );
        }

        var excused = HoldReasons.Excused(facts).ToList();
        foreach (var outage in facts.Outages)
        {
            var watched = facts.While(outage, moment => facts.Managers.Any(manager => facts.IsReady(manager, moment)));
            var unexplained = Span.Longest(watched.SelectMany(span => span.Without(excused)));
            // The round waited for its end in vain, so what is still unexplained then is stuck.
            var limit = unexplained.To >= facts.End ? Rules.Outage : LimitOf(facts, outage);
            if (unexplained.Length > limit)
            {
                var reasons = facts
                    .Testimonies.Where(one => one.Span.Overlaps(unexplained))
                    .SelectMany(one => one.Said.Reasons.Concat(one.Said.Findings));
                yield return new Wrong(
                    KindOf(facts, outage with { To = unexplained.To }),
                    $"Nobody could commit for {outage}, and for {unexplained} no true reason was given; the limit is {limit.TotalSeconds:0} s. It said: {string.Join("; ", reasons.Distinct())}"
                );
            }
            var healthy = Span.Longest(
                facts.Testimonies.Where(one => one.Said.IsHealthy).Select(one => one.Span.Common(outage))
            );
            if (healthy.Length > Rules.Notice(facts.Settings))
            {
                yield return new Wrong(
                    WrongKind.FalseHealth,
                    $"The cluster was shown as healthy for {healthy} while no client could commit."
                );
            }
        }
    }

    // A fault that begins around the promotion or later may be what stopped the commits.
    private static RecoveryReport? FindFalseSuccess(RoundFacts facts)
    {
        if (
            facts.Promotions is not [.., { IsByOperator: false } last]
            || facts.Acknowledged.Any(row => row.Server == last.To && row.At > last.At)
            || facts.Strikes.Skip(1).Any(strike => strike.At > last.At - Rules.InFlight)
        )
        {
            return null;
        }

        return facts.Recoveries.FirstOrDefault(recovery =>
            recovery is { Result: "succeeded" } && recovery.Successor == last.To
        );
    }

    private static TimeSpan LimitOf(RoundFacts facts, Span outage)
    {
        // Each fault that the product has to wait out adds its tolerance.
        var waits = facts
            .Strikes.Where(strike =>
                strike.Span.Overlaps(outage) && !strike.IsCrash && facts.Servers.Any(strike.Affects)
            )
            .Select(strike =>
                facts.ToleranceFor(strike) + (facts.Settings.HasAgents ? Rules.LeaseWait : TimeSpan.Zero)
            );
        var backlog = TimeSpan.FromSeconds(facts.Round.Has(Trait.ApplyBacklog) ? facts.Round.BacklogSeconds : 0);
        return waits.Aggregate(Rules.Outage + backlog, (sum, wait) => sum + wait);
    }

    private static WrongKind KindOf(RoundFacts facts, Span outage)
    {
        var lastMoment = outage.To - Rules.InFlight;
        var primary = facts.PrimaryAt(lastMoment);
        if (facts.TroublesOf(primary, new Span(lastMoment, lastMoment)).Any(strike => strike.IsCrash))
        {
            return WrongKind.SlowFailover;
        }
        var fence = facts.Fences.LastOrDefault(one =>
            one.Server == primary && outage.Overlaps(new Span(one.At - Rules.SilenceError, one.At))
        );
        var isIntact =
            !facts.TroublesOf(primary, outage).Any(strike => strike.IsCrash) && facts.IsUp(primary, lastMoment);
        if (fence is not null && fence.At < lastMoment && isIntact && facts.PrimaryAt(facts.End) == primary)
        {
            // It was fenced, nobody replaced it, and the fence stayed.
            return WrongKind.StaleDecision;
        }
        var wasPromoted = facts.Promotions.Any(promotion =>
            !promotion.IsByOperator && new Span(outage.From, lastMoment).Contains(promotion.At)
        );
        return wasPromoted ? WrongKind.NoCommitAfterPromotion : WrongKind.LongOutage;
    }
}
