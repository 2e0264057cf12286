namespace Ham4Db.Cli.Client;

/// <summary>An export or a former data directory.</summary>
internal sealed record ExportModel(
    string Uid,
    InstanceAddress Instance,
    string Path,
    bool IsExport,
    long Bytes,
    DateTimeOffset CreatedAt,
    DateTimeOffset? DeleteAt
);

/// <summary>Those of a cluster, and why some may be missing.</summary>
internal sealed record ExportsModel(IReadOnlyList<ExportModel> Directories, IReadOnlyList<string> Problems);
