using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>The rounds that have broken the managers' failover, played with elections by the agents.</summary>
public sealed class ElectionTests
{
    [Fact]
    public void No_kept_round_and_no_known_failure_has_a_violation()
    {
        string[] directories = ["known", "kept"];
        var rounds = directories
            .SelectMany(directory => RoundFiles.In(directory).Select(file => $"{directory}/{file}"))
            .Select(path => (Path: path, Scenario: Scenario.Read(Sources.PathOf(path))))
            .Where(round => !round.Scenario.Setup.HoldsElections)
            .Select(round => (round.Path, Scenario: round.Scenario.WithElections()))
            .Where(round => round.Scenario.Setup.HoldsElections)
            .ToList();

        var results = new Campaign(jobs: 1).Play(rounds.Select(round => round.Scenario));

        Assert.InRange(rounds.Count, 200, int.MaxValue);
        var failures = rounds
            .Zip(results)
            .Where(one => one.Second.Violations.Count > 0)
            .Select(one => $"{one.First.Path}: {one.Second}")
            .ToList();
        Assert.True(
            failures.Count == 0,
            $"{string.Join('\n', failures)}\n{Advice.ForNewViolation("FILE --elections")}"
        );
    }
}
