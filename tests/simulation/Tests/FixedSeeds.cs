using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Tests;

/// <summary>The rounds that every run of the tests plays, once and in one process.</summary>
public sealed class FixedSeeds
{
    private const int SearchedForRareFaults = 10_000;
    private const int Count = 500;
    private const int PlacedCount = 40;
    private const int RecommendedCount = 20;
    private const int OwnPartCount = 20;

    internal List<RoundResult> Results { get; } = new Campaign(jobs: 1).Play(Draw());

    // A fault that the first seeds do not draw is played with the first seed that does.
    private static IEnumerable<Scenario> Draw()
    {
        (int First, int Count)[] families =
        [
            (1, Count),
            (ScenarioDrawer.FirstPlacedSeed, PlacedCount),
            (ScenarioDrawer.FirstRecommendedSeed, RecommendedCount),
            (ScenarioDrawer.FirstOwnPartSeed, OwnPartCount),
        ];
        HashSet<FaultKind> drawn = [];
        foreach (var (first, count) in families)
        {
            foreach (var scenario in Enumerable.Range(first, SearchedForRareFaults).Select(ScenarioDrawer.Draw))
            {
                var known = drawn.Count;
                drawn.UnionWith(scenario.Faults.Select(fault => fault.Kind));
                if (scenario.Seed < first + count || drawn.Count > known)
                {
                    yield return scenario;
                }
            }
        }
    }
}
