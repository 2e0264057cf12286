namespace Ham4Db.Cli.Client;

/// <summary>Whether a cluster is protected.</summary>
internal sealed record ProtectionModel(
    bool IsProtected,
    IReadOnlyList<LackModel> Lacks,
    bool IsFailingOver = false,
    long? ElectionTerm = null
);

/// <summary>One thing that a cluster lacks to be protected.</summary>
internal sealed record LackModel(
    string Code,
    string Description,
    string Remedy,
    IReadOnlyList<InstanceAddress> Servers
);
