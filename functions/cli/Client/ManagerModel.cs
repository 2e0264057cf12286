namespace Ham4Db.Cli.Client;

/// <summary>A running or missing manager.</summary>
internal sealed record ManagerModel(
    string Name,
    string Address,
    bool IsMissing,
    bool IsLead,
    string Version,
    DateTimeOffset SeenAt,
    bool IsDiskFull = false,
    bool IsOverloaded = false,
    int Clusters = 0
);
