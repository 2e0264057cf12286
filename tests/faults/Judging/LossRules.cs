using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>G2: a loss is acceptable only where the policy allows it and the product reported it.</summary>
internal static class LossRules
{
    /// <param name="facts">The round.</param>
    /// <param name="missing">Acknowledged rows that the cluster lacks at the end.</param>
    /// <param name="returned">The ids of those that are still on a former primary that the managers reach.</param>
    public static IEnumerable<Wrong> Judge(
        RoundFacts facts,
        IEnumerable<Acknowledged> missing,
        IReadOnlySet<long> returned
    )
    {
        var losses = missing.Select(row => Loss.Of(row, facts)).ToList();
        var forbidden = losses
            .GroupBy(loss => Rules.Losses.First(rule => rule.Fits(loss)))
            .Where(group => !group.Key.MayBeMissing);
        foreach (var group in forbidden)
        {
            yield return new Wrong(WrongKind.LostRows, $"{Describe(group)}, although {group.Key.Why}.");
        }
        var silent = losses.Where(loss => !IsReported(facts, loss, "possible", "known")).ToList();
        if (silent.Count > 0)
        {
            yield return new Wrong(WrongKind.SilentLoss, $"{Describe(silent)}, and no loss is reported.");
        }
        var uncorrected = losses
            .Except(silent)
            .Where(loss => returned.Contains(loss.Row.Id) && !IsReported(facts, loss, "known"))
            .ToList();
        if (uncorrected.Count > 0)
        {
            yield return new Wrong(
                WrongKind.UncorrectedLoss,
                $"{Describe(uncorrected)}. The old primary is back with them, and the verdict is still 'possible'."
            );
        }
        var ruledOut = losses.Where(loss => loss.WasRuledOut).ToList();
        if (ruledOut.Count > 0)
        {
            yield return new Wrong(
                WrongKind.FalseForecast,
                $"{Describe(ruledOut)}, although the plan had ruled out a loss."
            );
        }
    }

    private static bool IsReported(RoundFacts facts, Loss loss, params string[] verdicts)
    {
        var row = loss.Row;
        // The promotion that lost the row came after it, or had replaced its server before.
        var promotions = facts
            .Promotions.Where(promotion =>
                promotion.At >= row.SentAt || (loss.IsByFormerPrimary && promotion.From == row.Server)
            )
            .ToList();
        if (promotions.Count == 0)
        {
            // No recovery can carry a verdict, so the server itself has to be shown as diverged.
            return facts.Testimonies.Any(one => one.Span.To >= row.At && one.Said.Diverged.Contains(row.Server));
        }
        return facts.Recoveries.Any(recovery =>
            verdicts.Contains(recovery.Verdict) && promotions.Any(promotion => promotion.To == recovery.Successor)
        );
    }

    private static string Describe(IEnumerable<Loss> losses)
    {
        var groups = losses
            .Select(loss => loss.Row)
            .GroupBy(row => row.Server)
            .Select(rows =>
                $"{rows.Count()} by {rows.Key} from {rows.Min(row => row.At).TotalSeconds:0.000} to {rows.Max(row => row.At).TotalSeconds:0.000}"
            );
        return $"Acknowledged rows are missing ({string.Join(", ", groups)})";
    }
}
