namespace Ham4Db.Cli.Client;

internal sealed record SitesModel(bool AcrossZones, IReadOnlyList<SiteModel> Sites);

internal sealed record SiteModel(
    string Name,
    bool IsActive,
    IReadOnlyList<PlacedServerModel> Servers,
    InstanceAddress? Leader = null,
    long? LagSeconds = null,
    string? Unreplicated = null
);

internal sealed record PlacedServerModel(
    InstanceAddress Key,
    string Zone,
    int Priority,
    bool NeverPromote,
    bool NeverAcknowledge
);
