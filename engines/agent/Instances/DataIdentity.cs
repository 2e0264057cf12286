namespace Ham4Db.Agent.Instances;

/// <summary>What the data directory, and the server that runs in it, say about themselves.</summary>
/// <param name="Identifier">The system identifier or server UUID in its files; empty if there is none or it cannot be read.</param>
/// <param name="Port">The port of the running server, or else of its next start; null if unknown.</param>
/// <param name="StartedAtUnixMicroseconds">The start time that the running server reports; null if it does not.</param>
internal sealed record DataIdentity(string Identifier, int? Port, long? StartedAtUnixMicroseconds)
{
    /// <summary>The server_id that the running MySQL or MariaDB server reports; 0 if it does not.</summary>
    public long ServerNumber { get; init; }
}
