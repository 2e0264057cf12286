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

        Assert.Equal(first.Select(Fingerprint), second.Select(Fingerprint).Reverse());
        Assert.Equal(first.Count, first.DistinctBy(result => result.Trace).Count());

        static string Fingerprint(RoundResult result) => $"{result.Trace} {result.Steps} {result}";
    }

    [Fact]
    public void Every_violation_is_a_known_failure()
    {
        var unknown = seeds.Results.FindAll(result => !result.Violations.All(one => IsKnown(result.Seed, one.Kind)));

        Assert.True(
            unknown.Count == 0,
            $"""
            {string.Join('\n', unknown)}
            {Advice.ForNewViolation("SEED")}
            Add the seed to the Seeds of that entry, or of an existing one with the same cause.
            """
        );

        static bool IsKnown(int seed, ViolationKind kind) =>
            KnownFailure.All.Any(known => known.Seeds.Contains(seed) && known.Violations.Contains(kind));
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
