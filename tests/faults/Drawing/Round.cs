using System.Text.Json;
using System.Text.Json.Serialization;

namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>Everything that is decided before a round begins. It can be written to a file and run again, whatever the drawing has become since.</summary>
internal sealed record Round
{
    private static readonly JsonSerializerOptions Json = new()
    {
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter() },
    };

    /// <summary>What it was drawn from.</summary>
    public required long Seed { get; init; }

    public required LabEngine Engine { get; init; }

    /// <summary>Who replicates from whom: item i is the index of server i's source, -1 for the first primary.</summary>
    public required IReadOnlyList<int> SourceOf { get; init; }

    public required Settings Settings { get; init; }

    public IReadOnlyList<Stranger> Strangers { get; init; } = [];

    /// <summary>In the order in which they happen.</summary>
    public required IReadOnlyList<Fault> Faults { get; init; }

    /// <summary>Its servers need addresses that can be cut off.</summary>
    [JsonIgnore]
    public bool NeedsNetwork =>
        Faults.Any(fault => fault.Kind is FaultKind.CableCut or FaultKind.ManagerCutOff or FaultKind.ReplicaCutOff);

    public static Round Read(string file) => JsonSerializer.Deserialize<Round>(File.ReadAllText(file), Json)!;

    public void Write(string file) => File.WriteAllText(file, JsonSerializer.Serialize(this, Json) + "\n");
}
