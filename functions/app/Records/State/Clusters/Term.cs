using System.Text.Json.Serialization;

namespace Ham4Db.Functions.Records;

/// <summary>
/// The stored decision about which server process accepts writes. A promotion begins a term. A primary that was
/// discovered, or that an operator promoted by hand, is written into the current one.
/// </summary>
/// <param name="Key">The primary.</param>
/// <param name="At">When the latest promotion ended (UTC); the default value if there has been none.</param>
public sealed record Term(InstanceKey Key, DateTimeOffset At) : StoredRecord
{
    /// <summary>The epoch of the latest promotion; 0 if there has been none, and in rows that did not record it.</summary>
    public long Epoch { get; init; }

    /// <summary>When the process that accepts writes started, by the server's own clock; null if unknown.</summary>
    public DateTimeOffset? Process { get; init; }

    /// <summary>An operator made that process read-only or a replica, so Ham4Db does not make it writable.</summary>
    public bool IsClosed { get; init; }

    /// <summary>When a recovery ended that may have left the primary read-only (UTC); null once it is seen writable.</summary>
    public DateTimeOffset? OwedSince { get; init; }

    /// <summary>The cluster has met the conditions of protection, and only failures have happened to it since. Its agents are to elect.</summary>
    public bool IsProtected { get; init; }

    /// <summary>The epoch of the latest <c>ham4db resume --from</c>, which later terms keep; 0 if there has been none.</summary>
    public long DataEpoch { get; init; }

    /// <summary>The agents' elections; null if the managers change the primary themselves.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StoredElection? Election { get; init; }

    /// <summary>Whether what a manager remembers of a member is about data that an operator has replaced since.</summary>
    public bool Voids(ClusterMember member) => member.ProbedAfterEpoch < DataEpoch;

    /// <summary>Whether the member's snapshot was taken after the latest promotion.</summary>
    public bool Precedes(ClusterMember member) =>
        Epoch > 0 && member.ProbedAfterEpoch is { } probed ? probed >= Epoch : member.Snapshot.SeenAt >= At;

    /// <summary>Whether a server is the primary, and runs as another process than the one that accepted writes.</summary>
    public bool HasRestarted(InstanceSnapshot server) =>
        server.Key == Key && Process is not null && server.StartedAt is not null && server.StartedAt != Process;

    /// <summary>
    /// Whether a server is the primary and has restarted as a replica. A restored backup does that in a protected
    /// cluster, and so does every openGauss server whose boot script has -M standby.
    /// </summary>
    public bool IsRevertedBy(InstanceSnapshot server) =>
        (IsProtected || Key.Engine == DatabaseEngine.OpenGauss)
        && !IsClosed
        && server is { IsReplica: true, IsReadOnly: true }
        && HasRestarted(server);

    /// <summary>Whether a server is the primary, and is read-only because of a restart or an unfinished undo.</summary>
    public bool OwesWritesTo(InstanceSnapshot server) =>
        !IsClosed
        && server is { IsReadOnly: true, Replication: null }
        && server.Key == Key
        && (OwedSince is not null || HasRestarted(server));
}
