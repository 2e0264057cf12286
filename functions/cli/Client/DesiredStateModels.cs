namespace Ham4Db.Cli.Client;

/// <summary>The desired state of a cluster, and the differences from it.</summary>
internal sealed record DesiredStateModel(DesiredModel Desired, IReadOnlyList<DifferenceModel> Differences);

/// <summary>What a cluster should look like.</summary>
internal sealed record DesiredModel(
    DesiredDurabilityModel Durability,
    IReadOnlyList<DesiredMemberModel> Members,
    InstanceAddress? Primary = null
);

/// <summary>How many replicas should acknowledge a commit.</summary>
internal sealed record DesiredDurabilityModel(int Acknowledgers, string WhenTooFew);

/// <summary>The source and the settings of a replica.</summary>
internal sealed record DesiredMemberModel(
    InstanceAddress Key,
    bool IsReadOnly,
    bool Acknowledges,
    InstanceAddress? Source = null
);

/// <summary>A difference, and why it is not repaired.</summary>
internal sealed record DifferenceModel(string Description, string Obstacle);

/// <summary>A seed that could not be discovered.</summary>
internal sealed record FailedSeedModel(InstanceAddress Key, string Error);
