using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Ham4Db.Simulator.Scenarios;

/// <summary>Everything that decides a round.</summary>
/// <param name="Seed">Decides the order of steps, the latencies and the identifiers.</param>
internal sealed record Scenario(int Seed, Setup Setup, IReadOnlyList<Fault> Faults)
{
    public static readonly JsonSerializerOptions Json = new()
    {
        Converters = { new JsonStringEnumConverter() },
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
        IgnoreReadOnlyProperties = true,
    };

    private static readonly JsonSerializerOptions Indented = new(Json) { WriteIndented = true };

    /// <exception cref="JsonException">The file holds no scenario that can be played.</exception>
    public static Scenario Read(string file)
    {
        var document = JsonNode.Parse(File.ReadAllText(file));

        // Earlier releases wrote this setting, for a mechanism that elections have replaced.
        ((document as JsonObject)?[nameof(Setup)] as JsonObject)?.Remove("BackupsLackMark");
        var scenario = document.Deserialize<Scenario>(Json) ?? throw new JsonException("It holds no scenario.");
        return scenario.FindProblem() is { } problem ? throw new JsonException(problem) : scenario;
    }

    /// <summary>The round of a seed or a file.</summary>
    public static Scenario Load(string round) =>
        int.TryParse(round, out var seed) ? ScenarioDrawer.Draw(seed) : Read(round);

    public void Write(string file) => File.WriteAllText(file, JsonSerializer.Serialize(this, Indented) + "\n");

    private string? FindProblem()
    {
        if (
            Setup.SourceOf is not [-1, _, ..]
            || Setup.SourceOf.Index().Skip(1).Any(one => one.Item < 0 || one.Item >= one.Index)
        )
        {
            return "SourceOf must begin with -1, followed by the index of an earlier server for each replica.";
        }

        if (
            (Setup.Zones.Count > 0 && Setup.Zones.Count != Setup.SourceOf.Count)
            || Setup.StandbyServers >= Setup.SourceOf.Count
        )
        {
            return "Zones needs an entry for each server, and the primary cannot be at the standby site.";
        }

        if (Setup.Managers < 1 || (Setup.Engine == SimEngine.OpenGauss && !Setup.HasAgents))
        {
            return "The setup needs a manager, and openGauss needs agents.";
        }

        var misfit = Faults.FirstOrDefault(fault =>
            !Setup.Allows(fault.Kind) || fault is { After: < 0 } or { LastsMilliseconds: < 0 } or { Variant: < 0 }
        );
        return misfit is null ? null : $"The fault {misfit.Kind} does not fit the setup, or has a negative number.";
    }
}
