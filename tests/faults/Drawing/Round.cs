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

    public required Placement Placement { get; init; }

    public IReadOnlyList<Trait> Traits { get; init; } = [];

    /// <summary>How long <see cref="Trait.ApplyBacklog"/> lasts.</summary>
    public int BacklogSeconds { get; init; } = 6;

    /// <summary>How long the round goes on after the last fault, at least, to catch what arrives late.</summary>
    public int WatchSeconds { get; init; }

    /// <summary>Kinds of violations that are known in a kept round and do not fail its test. The lab still reports them.</summary>
    public IReadOnlyList<string> KnownViolations { get; init; } = [];

    /// <summary>The faults wait until the primary holds a write lease, and no two writers are allowed.</summary>
    public bool ExpectsSelfFencing { get; init; }

    /// <summary>The faults wait until the cluster is protected, and it must be protected again after the last one.</summary>
    public bool IsProtected { get; init; }

    /// <summary>Backups lock every MySQL or MariaDB replica for longer than a failover may take.</summary>
    public bool LocksReplicas { get; init; }

    public bool Has(Trait trait) => Traits.Contains(trait);

    public bool Has(FaultKind kind) => Faults.Any(fault => fault.Kind == kind);

    /// <summary>The round as one of the neighbor clusters experiences it.</summary>
    public Round OfNeighbor() =>
        this with
        {
            Engine = LabEngine.MariaDb,
            SourceOf = [-1, 0],
            Strangers = [],
            Traits = [],
            Faults = [],
            Settings = Settings with
            {
                Positioning = Positioning.Gtid,
                Waiting = Waiting.Nobody,
                FirstPrimaryStartsWritable = false,
                HasJob = false,
                HasOpenSession = false,
                HasAgents = false,
            },
        };

    public static Round Read(string file) => JsonSerializer.Deserialize<Round>(File.ReadAllText(file), Json)!;

    public void Write(string file) => File.WriteAllText(file, JsonSerializer.Serialize(this, Json) + "\n");
}
