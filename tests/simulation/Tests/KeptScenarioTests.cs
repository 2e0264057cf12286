using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>Each scenario in kept/ fails without a fix that the product has.</summary>
public sealed class KeptScenarioTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    public static TheoryData<string> Files =>
        [.. Directory.GetFiles(Sources.PathOf("kept")).Select(file => Path.GetFileName(file))];

    [Theory]
    [MemberData(nameof(Files))]
    public void A_kept_scenario_has_no_violation(string file)
    {
        var result = shared.Player.Play(Scenario.Read(Sources.PathOf($"kept/{file}")), Detail.Events);

        Assert.True(result.Violations.Count == 0, string.Join('\n', result.Transcript));
    }
}
