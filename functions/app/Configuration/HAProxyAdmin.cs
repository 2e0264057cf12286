namespace Ham4Db.Functions.Configuration;

/// <summary>The runtime API of an HAProxy, and one cluster's backends there.</summary>
public sealed record HAProxyAdmin : RouterAdmin
{
    /// <summary>The backend in which only the primary is enabled.</summary>
    public string WriterBackend { get; init; } = "";

    /// <summary>The backend in which the readable replicas are enabled; empty for none.</summary>
    public string ReaderBackend { get; init; } = "";

    /// <inheritdoc/>
    public override string ToString() => $"{Address} ({WriterBackend})";
}
