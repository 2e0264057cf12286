using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Records;

/// <summary>Which cluster an address belongs to.</summary>
/// <param name="Key">The address.</param>
/// <param name="ClusterId">The cluster.</param>
/// <param name="ServerId">Identity of the server that was last seen there.</param>
/// <param name="FirstSeen">When it was discovered (UTC).</param>
public sealed record DirectoryEntry(InstanceKey Key, string ClusterId, string ServerId, DateTimeOffset FirstSeen)
    : StoredRecord
{
    /// <summary>A new value asks the monitor for a probe. Monitors read this row each second anyway.</summary>
    public Guid? ProbeRequest { get; init; }

    /// <summary>A new value asks the monitor to store its measurements of the instance.</summary>
    public Guid? MeasurementRequest { get; init; }

    /// <summary>
    /// What tells a server from others, wherever it answers: its identity; of one that tells none (MariaDB), its server_id and the name that it gives itself. That is a hint only,
    /// since containers share names: whoever follows it has to make sure (<see cref="ServerComparison"/>).
    /// </summary>
    public static string IdentityOf(InstanceSnapshot snapshot) =>
        snapshot switch
        {
            { ServerId.Length: > 0 } => snapshot.ServerId,
            { ServerNumber: not 0, ReportedHost.Length: > 0 } => $"{snapshot.ServerNumber}@{snapshot.ReportedHost}",
            _ => "",
        };
}
