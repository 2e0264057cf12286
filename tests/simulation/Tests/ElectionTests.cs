using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>The rounds that have broken the managers' failover, played with elections by the agents.</summary>
public sealed class ElectionTests
{
    private static readonly Dictionary<string, ViolationKind> OpenDefects = new(StringComparer.Ordinal)
    {
        // The election reports a possible loss, so the next failover needs an acknowledgment.
        ["known/restored-successor-and-restarted-replica.json"] = ViolationKind.NoProtection,
        // The cause is that of the known failure, and is no part of a failover.
        ["known/store-gets-an-outdated-route.json"] = ViolationKind.OwnOutage,
        // After two failovers without the store, nothing enables the scheduled events of the rebuilt primary.
        ["kept/rebuild-without-the-store.json"] = ViolationKind.StoppedEvents,
    };

    [Fact]
    public void The_kept_rounds_and_known_failures_show_only_the_open_defects()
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
            .Where(one =>
                one.Second.Violations.Any(violation => !OpenDefects.Contains(new(one.First.Path, violation.Kind)))
            )
            .Select(one => $"{one.First.Path}: {one.Second}")
            .ToList();
        Assert.True(
            failures.Count == 0,
            $"{string.Join('\n', failures)}\nTo see other timings: ./bench.sh simulate --elections --vary FILE --transcripts DIRECTORY"
        );
    }
}
