using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Tests;

/// <summary>The rounds that every run of the tests plays, once and in one process.</summary>
public sealed class FixedSeeds
{
    private const int Count = 500;
    private const int PlacedCount = 40;
    private const int RecommendedCount = 20;
    private const int OwnPartCount = 20;
    private const int SearchedForRareFaults = 10_000;

    internal List<RoundResult> Results { get; } = new Campaign(jobs: 1).Play(Draw());

    // A fault that the first seeds do not draw is played with the first seed that does.
    private static IEnumerable<Scenario> Draw()
    {
        HashSet<FaultKind> drawn = [];
        var seeds = Enumerable
            .Range(1, SearchedForRareFaults)
            .Concat(Enumerable.Range(ScenarioDrawer.FirstPlacedSeed, PlacedCount))
            .Concat(Enumerable.Range(ScenarioDrawer.FirstRecommendedSeed, RecommendedCount))
            .Concat(Enumerable.Range(ScenarioDrawer.FirstOwnPartSeed, OwnPartCount));
        foreach (var scenario in seeds.Select(ScenarioDrawer.Draw))
        {
            var known = drawn.Count;
            drawn.UnionWith(scenario.Faults.Select(fault => fault.Kind));
            if (scenario.Seed is <= Count or >= ScenarioDrawer.FirstPlacedSeed || drawn.Count > known)
            {
                yield return scenario;
            }
        }
    }
}
