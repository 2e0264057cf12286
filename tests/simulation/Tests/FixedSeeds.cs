using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Tests;

/// <summary>The rounds that every run of the tests plays, once and in one process.</summary>
public sealed class FixedSeeds
{
    private const int Count = 500;

    internal List<RoundResult> Results { get; } =
        new Campaign(jobs: 1).Play(Enumerable.Range(1, Count).Select(ScenarioDrawer.Draw));
}
