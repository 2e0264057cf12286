using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator;

/// <summary>The outcome of a round.</summary>
internal sealed record RoundResult(int Seed, SimEngine Engine, bool IsProtected, IReadOnlyList<Violation> Violations)
{
    /// <summary>A hash of everything that happened. The same scenario always has the same.</summary>
    public string Trace { get; init; } = "";

    public long Steps { get; init; }

    public double SimulatedSeconds { get; init; }

    /// <summary>See <see cref="OutageRule.LongestDelay"/>.</summary>
    public double DelaySeconds { get; init; }

    public IReadOnlyList<string> Transcript { get; init; } = [];

    /// <summary>What the API showed after a verbose round with a violation.</summary>
    public IReadOnlyList<string> Postmortem { get; init; } = [];

    public static RoundResult Of(Scenario scenario, IReadOnlyList<Violation> violations) =>
        new(scenario.Seed, scenario.Setup.Engine, scenario.Setup.IsProtected, violations);

    public override string ToString() =>
        $"Seed {Seed}, {(IsProtected ? "protected" : "unprotected")} {Engine}: {string.Join(" | ", Violations)}";
}
