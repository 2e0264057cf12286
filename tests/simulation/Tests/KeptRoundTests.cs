using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>Each scenario in kept/ fails without a fix that the product has.</summary>
[Trait("Tier", "Quick")]
[Collection(nameof(RoundFiles))]
public sealed class KeptRoundTests(RoundFiles.Results results)
{
    public static TheoryData<string> Files => [.. RoundFiles.In("kept")];

    [Theory]
    [MemberData(nameof(Files))]
    public void A_kept_round_has_no_violation(string file)
    {
        var result = results.Of($"kept/{file}");

        Assert.True(
            result.Violations.Count == 0,
            $"{result}\n{Advice.ForNewViolation($"tests/simulation/kept/{file}")}\n{string.Join('\n', result.Transcript)}"
        );
    }
}
