using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>Each scenario in known/ shows an open defect, exactly as known-failures.json describes it.</summary>
[Trait("Tier", "Quick")]
[Collection(nameof(RoundFiles))]
public sealed class KnownFailureTests(RoundFiles.Results results, SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    // A change of the product can shift one timing past a defect, so a round that passes gets others.
    private const int OtherTimings = 12;

    public static TheoryData<string> Files => [.. KnownFailure.All.Select(known => known.File)];

    [Fact]
    public void Every_file_is_listed_once_with_a_violation_and_its_cause()
    {
        Assert.Equal(
            RoundFiles.In("known"),
            KnownFailure.All.Select(known => known.File).Order(StringComparer.Ordinal)
        );
        Assert.DoesNotContain(KnownFailure.All, known => known.Violations.Count == 0 || known.Cause.Length == 0);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void A_known_failure_has_its_violations_and_no_other(string file)
    {
        var known = KnownFailure.All.Single(one => one.File == file);
        var path = $"tests/simulation/known/{file}";
        HashSet<ViolationKind> missing = [.. known.Violations];

        foreach (var result in PlayTimings(file))
        {
            var kinds = result.Violations.Select(violation => violation.Kind).ToList();
            Assert.True(
                kinds.TrueForAll(known.Violations.Contains),
                $"It fails in another way. {result}\n{Advice.ForNewViolation(path)}\n{string.Join('\n', result.Transcript)}"
            );
            missing.ExceptWith(kinds);
            if (missing.Count == 0)
            {
                return;
            }
        }

        Assert.Fail($"No timing has {string.Join(" or ", missing)} any more.\n{Advice.ForMissingViolation(path)}");
    }

    private IEnumerable<RoundResult> PlayTimings(string file)
    {
        yield return results.Of($"known/{file}");
        var scenario = Scenario.Read(Sources.PathOf($"known/{file}"));
        for (var offset = 1; offset <= OtherTimings; offset++)
        {
            yield return shared.Player.Play(scenario with { Seed = scenario.Seed + offset }, Detail.Events);
        }
    }
}
