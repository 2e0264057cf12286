using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests.Reporting;

/// <summary>What many rounds come to.</summary>
internal static class Report
{
    public static IEnumerable<string> Lines(IReadOnlyList<RoundResult> results)
    {
        yield return $"{results.Count} rounds, {results.Count(r => r.Wrongs.Count == 0)} well, {results.Count(r => r.Wrongs.Count > 0)} wrong, {results.Average(r => r.Took.TotalSeconds):0} s a round";
        yield return $"faults: {string.Join(", ", results.SelectMany(r => r.Round.Faults).CountBy(fault => fault.Kind).OrderByDescending(kind => kind.Value).Select(kind => $"{kind.Key} {kind.Value}"))}";
        foreach (
            var kind in results
                .SelectMany(r => r.Wrongs.Select(wrong => (wrong.Kind, r.Round)))
                .Distinct()
                .GroupBy(wrong => wrong.Kind)
                .OrderBy(kind => kind.Key)
        )
        {
            yield return $"wrong, {kind.Key}: {kind.Count()}, seeds {string.Join(", ", kind.Select(wrong => $"{wrong.Round.Seed} ({RoundStory.Name(wrong.Round.Engine)})"))}";
        }
        foreach (
            var group in results
                .Where(r => r.Outage is not null)
                .GroupBy(r => (r.Round.Engine, r.Round.Faults[0].Kind))
                .OrderBy(group => group.Key)
        )
        {
            var outages = group.Select(r => r.Outage!.Value.TotalSeconds).Order().ToList();
            yield return $"outage, {RoundStory.Name(group.Key.Engine)}, {group.Key.Kind} first: median {At(outages, 0.5):0.00} s, p90 {At(outages, 0.9):0.00} s, max {outages[^1]:0.00} s ({outages.Count} rounds)";
        }

        foreach (
            var refusal in results.SelectMany(r =>
                r.Refusals.Select(text =>
                    $"without a primary for a reason, seed {r.Round.Seed} ({RoundStory.Name(r.Round.Engine)}): {text}"
                )
            )
        )
        {
            yield return refusal;
        }
    }

    private static double At(List<double> sorted, double part) => sorted[(int)Math.Ceiling(part * sorted.Count) - 1];
}
