using System.Text.Json;
using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

public sealed class SeedTests(FixedSeeds seeds) : IClassFixture<FixedSeeds>
{
    [Fact]
    public void Another_process_produces_the_same_traces_in_reverse_order()
    {
        var first = seeds.Results[..(LongMatrix.IsWanted ? 100 : 25)];

        var second = new Campaign(jobs: 1).Play(first.Select(result => ScenarioDrawer.Draw(result.Seed)).Reverse());

        Assert.Equal(first.Select(Fingerprint), second.Select(Fingerprint));
        Assert.Equal(first.Count, first.DistinctBy(result => result.Trace).Count());

        static string Fingerprint(RoundResult result) => $"{result.Trace} {result.Steps} {result}";
    }

    [Theory]
    [InlineData("protected")]
    [InlineData("unprotected")]
    public void No_kind_of_violation_exceeds_its_ceiling(string setup)
    {
        var text = File.ReadAllText(Sources.PathOf("ceilings.json"));
        var ceilings = JsonSerializer.Deserialize<Dictionary<string, Dictionary<ViolationKind, int>>>(text)![setup];

        var exceeded = seeds
            .Results.Where(result => result.IsProtected == (setup == "protected"))
            .SelectMany(result => result.Violations.Select(violation => (violation.Kind, result.Seed)))
            .GroupBy(found => found.Kind, found => found.Seed)
            .Where(kind => kind.Count() > ceilings.GetValueOrDefault(kind.Key))
            .Select(kind => $"{kind.Key} in {kind.Count()} rounds, with the seeds {string.Join(' ', kind)}")
            .ToList();

        Assert.True(exceeded.Count == 0, string.Join('\n', exceeded));
    }

    [Fact]
    public void The_seeds_draw_every_fault_and_both_setups_of_every_engine()
    {
        var scenarios = seeds.Results.ConvertAll(result => ScenarioDrawer.Draw(result.Seed));

        Assert.Empty(
            Enum.GetValues<FaultKind>()
                .Except(scenarios.SelectMany(scenario => scenario.Faults).Select(fault => fault.Kind))
        );
        Assert.Equal(
            2 * Enum.GetValues<SimEngine>().Length,
            seeds.Results.DistinctBy(result => (result.Engine, result.IsProtected)).Count()
        );
    }
}
