using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;

namespace Ham4Db.Faults.Tests.Reporting;

/// <summary>The summary of many rounds.</summary>
internal static class Report
{
    public static IEnumerable<string> Lines(IReadOnlyList<RoundResult> results)
    {
        var failed = results.Count(result => result.Wrongs.Count > 0);
        yield return $"{results.Count} rounds, {results.Count - failed} passed, {failed} failed, {results.Sum(result => result.Promotions)} promotions, {results.Average(result => result.Took.TotalSeconds):0} s a round";
        var faults = results
            .SelectMany(result => result.Round.Faults)
            .CountBy(fault => fault.Kind)
            .OrderByDescending(kind => kind.Value);
        yield return $"faults: {string.Join(", ", faults.Select(kind => $"{kind.Key} {kind.Value}"))}";
        var byFirstFault = results
            .Where(result => result.Outage is not null)
            .GroupBy(result => (result.Round.Engine, result.Round.Faults[0].Kind));
        foreach (var group in byFirstFault.OrderBy(group => group.Key))
        {
            var outages = group.Select(result => result.Outage!.Value.TotalSeconds).Order().ToList();
            yield return $"outage, {RoundStory.Name(group.Key.Engine)}, {group.Key.Kind} first: median {At(outages, 0.5):0.00} s, p90 {At(outages, 0.9):0.00} s, max {outages[^1]:0.00} s ({outages.Count} rounds)";
        }
        foreach (var guarantee in Enum.GetValues<Guarantee>())
        {
            yield return $"{guarantee}: {results.Count(result => result.Breaks(guarantee))} rounds{Seeds(results, guarantee)}";
        }
        var unsafeRounds = results.Count(result => result.Wrongs.Any(wrong => wrong.Guarantee <= Guarantee.G4));
        yield return $"{unsafeRounds} of {results.Count} rounds break one of G1 to G4; {results.Count(result => result.Breaks(Guarantee.Lab))} were not judged";
    }

    private static string Seeds(IReadOnlyList<RoundResult> results, Guarantee guarantee)
    {
        var kinds = results
            .SelectMany(result =>
                result
                    .Wrongs.Where(wrong => wrong.Guarantee == guarantee)
                    .Select(wrong => (wrong.Kind, result.Round.Seed))
            )
            .Distinct()
            .Order()
            .GroupBy(wrong => wrong.Kind, wrong => wrong.Seed);
        return string.Concat(kinds.Select(kind => $"; {kind.Key}, seeds {string.Join(' ', kind)}"));
    }

    private static double At(List<double> sorted, double part) => sorted[(int)Math.Ceiling(part * sorted.Count) - 1];
}
