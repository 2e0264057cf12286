namespace Ham4Db.Agent.Instances;

/// <summary>What the server at the agent's advertised address has told a manager about itself.</summary>
/// <param name="Identifier">Its system identifier or server UUID; empty if it has none.</param>
/// <param name="ServerNumber">Its server_id; 0 if it has none.</param>
/// <param name="DataFolder">Its data directory; empty if that is unknown.</param>
/// <param name="StartedAtUnixMicroseconds">When its process started; null if that is unknown.</param>
/// <param name="MaxAgeSeconds">How long ago the server may have said so.</param>
internal sealed record NamedServer(
    string? Identifier,
    long ServerNumber,
    string? DataFolder,
    long? StartedAtUnixMicroseconds,
    double MaxAgeSeconds
);
