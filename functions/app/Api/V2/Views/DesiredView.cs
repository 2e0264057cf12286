namespace Ham4Db.Functions.Api;

/// <summary>What a cluster should look like. It is learned from the cluster, and an operator can change it.</summary>
[SchemaName("DesiredState")]
internal sealed record DesiredView
{
    /// <summary>Rises with every stored change, so that a change based on an older state is refused.</summary>
    public long Revision { get; init; }

    /// <summary>The primary; null until one has answered.</summary>
    public InstanceKey? Primary { get; init; }

    /// <summary>How many replicas acknowledge a commit.</summary>
    public DesiredDurability Durability { get; init; } = new();

    /// <summary>The source and the settings of each member that is or was a replica.</summary>
    public IReadOnlyList<DesiredMember> Members { get; init; } = [];

    /// <summary>Servers outside the cluster from which a primary replicates on its default channel.</summary>
    public IReadOnlyList<InstanceKey> OutsideSources { get; init; } = [];

    /// <summary>The zones, sites and permanent rules of the servers; null if an operator has set none.</summary>
    public Placement? Placement { get; init; }

    public static DesiredView Of(DesiredState desired) =>
        new()
        {
            Revision = desired.Revision,
            Primary = desired.Primary,
            Durability = desired.Durability,
            Members = desired.Members,
            OutsideSources = desired.OutsideSources,
            Placement = desired.Placement,
        };
}
