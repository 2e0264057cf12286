using System.Text.Json;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Tests;

/// <summary>An open defect of the product, from known-failures.json.</summary>
/// <param name="File">The scenario in known/ that shows it.</param>
/// <param name="Violations">What the judge finds there.</param>
/// <param name="Cause">Why the product fails.</param>
internal sealed record KnownFailure(string File, IReadOnlyList<ViolationKind> Violations, string Cause)
{
    public static IReadOnlyList<KnownFailure> All { get; } =
        JsonSerializer.Deserialize<List<KnownFailure>>(
            System.IO.File.ReadAllText(Sources.PathOf("known-failures.json")),
            Scenario.Json
        )!;

    /// <summary>The fixed seeds that meet this defect with some timings. They may have its violations, or none.</summary>
    public IReadOnlyList<int> Seeds { get; init; } = [];
}
