namespace Ham4Db.Functions.Fleet;

/// <summary>What the server at an agent's address has reported. The agent compares its own server with it.</summary>
/// <param name="Identifier">Its system identifier or server UUID; empty if it has none.</param>
/// <param name="ServerNumber">Its server_id; 0 if it has none.</param>
/// <param name="DataFolder">Its data directory; empty if that is unknown.</param>
/// <param name="StartedAtUnixMicroseconds">When its process started; null if that is unknown.</param>
/// <param name="MaxAgeSeconds">How long ago the server may have said so.</param>
internal sealed record NamedServer(
    string Identifier,
    long ServerNumber,
    string DataFolder,
    long? StartedAtUnixMicroseconds,
    double MaxAgeSeconds
);
