using System.Text.Json.Serialization;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Health;
using Ham4Db.Core.Protection;

namespace Ham4Db.Functions.Records;

/// <summary>What is known of a cluster as a whole.</summary>
public sealed record ClusterRecord : StoredRecord
{
    /// <summary>Durable id: it stays when the primary changes.</summary>
    public required string ClusterId { get; init; }

    /// <summary>Address of its primary, which is the name that older clients know it by.</summary>
    public string Name { get; init; } = "";

    /// <summary>Alias; the name when there is none.</summary>
    public string Alias { get; init; } = "";

    /// <summary>Domain.</summary>
    public string Domain { get; init; } = "";

    /// <summary>Its primary; null when it has none.</summary>
    public InstanceKey? Primary { get; init; }

    /// <summary>What its replication promises.</summary>
    public DurabilityClass Durability { get; init; }

    /// <summary>What would happen if its primary died now; null while it has none that is well.</summary>
    public FailoverOutlook? Outlook { get; init; }

    /// <summary>Its pause; null if it is not paused. It is only shown, because the agents decide.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PauseNotice? Pause { get; init; }

    /// <summary>What keeps its agents from electing or opening a primary; null for nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ElectionWait { get; init; }

    /// <summary>What keeps its agents from beginning to hold elections; null for nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ElectionObstacle { get; init; }

    /// <summary>What the analysis says of its instances.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>The periodic checks of connections and privileges that failed.</summary>
    public IReadOnlyList<CheckLine> FailedChecks { get; init; } = [];

    /// <summary>The members to which a router could not send writes.</summary>
    public IReadOnlyList<InstanceKey> Unroutable { get; init; } = [];

    /// <summary>The inspections of the members that have live agents; null if the row's writer did not look.</summary>
    public IReadOnlyList<ServerSetup>? Setups { get; init; }
}
