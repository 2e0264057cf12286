using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>Judges what was seen. Pure: the same facts, the same verdicts.</summary>
internal static class Verdicts
{
    /// <summary>Two primaries for too long, while the manager could do something about it.</summary>
    public static IEnumerable<Wrong> OfReigns(RoundFacts facts)
    {
        foreach (var (index, one) in facts.Reigns.Index())
        {
            foreach (var other in facts.Reigns.Skip(index + 1).Where(reign => reign.Server != one.Server))
            {
                var both = one
                    .Sure.Common(other.Sure)
                    .LongestWithout([
                        .. facts.ManagerAway,
                        .. facts.OutOfReach(one.Server),
                        .. facts.OutOfReach(other.Server),
                    ]);
                if (both.Length > Rules.TwoPrimaries)
                {
                    yield return new Wrong(
                        WrongKind.TwoPrimaries,
                        $"{one.Server.Name} and {other.Server.Name} both took writes as primaries for {both.Length.TotalSeconds:0.0} s."
                    );
                }
            }
        }
    }

    /// <summary>Acknowledged rows that are missing and may not be.</summary>
    public static IEnumerable<Wrong> OfLosses(RoundFacts facts, LabServer primary, Contents contents)
    {
        var losses = facts
            .Acknowledged.Where(row => !contents.Has(row.Table, row.Id))
            .Select(row => facts.Explain(row, primary))
            .ToList();
        foreach (
            var group in losses
                .GroupBy(loss => Rules.Losses.First(rule => rule.Fits(loss)))
                .Where(group => !group.Key.MayBeMissing)
        )
        {
            yield return new Wrong(
                WrongKind.LostRows,
                $"{Describe([.. group.Select(loss => loss.Row)])} missing on {primary.Name}: {group.Key.Why}."
            );
        }
        Acknowledged[] ruledOut =
        [
            .. losses
                .Where(loss => loss is { WasRuledOut: true, WasReplaced: false, IsSetBack: false })
                .Select(loss => loss.Row),
        ];
        if (ruledOut.Length > 0)
        {
            yield return new Wrong(
                WrongKind.FalseForecast,
                $"The plan had said that nothing acknowledged would be lost, and {Describe(ruledOut)} missing on {primary.Name}."
            );
        }
    }

    /// <summary>Times in which nobody could write: those that were too long, and those for which the product gave a reason.</summary>
    public static IEnumerable<(Wrong? Wrong, string Reason)> OfOutages(RoundFacts facts)
    {
        foreach (var outage in facts.Outages)
        {
            var struck = facts.Strikes.Where(strike => strike.IsWithin(outage)).ToList();
            var limit =
                struck.Count == 0
                    ? Rules.Outages[^1].Limit
                    : struck.Max(strike => Rules.Outages.First(rule => rule.Fits(strike)).Limit);
            var left = outage.LongestWithout(facts.ManagerAway);
            if (left.Length <= limit)
            {
                continue;
            }
            var said = facts.Said(left with { From = left.From + limit / 2 });
            var reasons = said.Where(statement => !statement.IsRecovering)
                .SelectMany(statement => statement.Reasons.Concat(statement.Findings))
                .Distinct()
                .ToList();
            yield return reasons.Count == 0
                ? (
                    new Wrong(
                        WrongKind.LongOutage,
                        $"Nobody could write for {outage.Length.TotalSeconds:0.0} s, {left.Length.TotalSeconds:0.0} s of it with a manager that gave no reason; the limit is {limit.TotalSeconds:0} s."
                    ),
                    ""
                )
                : Weigh(
                    $"Nobody could write for {outage.Length.TotalSeconds:0.0} s; it was said: {string.Join("; ", reasons)}",
                    reasons,
                    facts
                );
        }
    }

    /// <summary>Reasons that the lab knows to be untrue excuse nothing; those that it does not know are left to a person.</summary>
    private static (Wrong? Wrong, string Reason) Weigh(string text, IReadOnlyList<string> reasons, RoundFacts facts)
    {
        var known = reasons
            .Select(reason =>
                Rules.Reasons.FirstOrDefault(rule => reason.Contains(rule.Words, StringComparison.Ordinal))
            )
            .ToList();
        return known.All(rule => rule is not null && !rule.IsTrue(facts))
            ? (new Wrong(WrongKind.FalseReason, text), "")
            : (null, text);
    }

    private static string Describe(Acknowledged[] rows)
    {
        var by = string.Join(
            " and ",
            rows.GroupBy(row => row.Server)
                .Select(one =>
                    $"server {one.Key + 1} from {one.Min(row => row.At).TotalSeconds:0.000} to {one.Max(row => row.At).TotalSeconds:0.000}"
                )
        );
        return rows.Length == 1
            ? $"1 acknowledged row ({rows[0].Id}, by {by}) is"
            : $"{rows.Length} acknowledged rows{Contents.Some([.. rows.Select(row => row.Id).Order()])} (by {by}) are";
    }
}
