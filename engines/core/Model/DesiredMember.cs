namespace Ham4Db.Core.Model;

/// <summary>The source and the settings that a member should have as a replica.</summary>
public sealed record DesiredMember : StoredRecord
{
    /// <summary>The member.</summary>
    public required InstanceKey Key { get; init; }

    /// <summary>Its source; null while it is a primary.</summary>
    public InstanceKey? Source { get; init; }

    /// <summary>The former primary that it still followed after it missed a change of the primary; null for none.</summary>
    public InstanceKey? FormerSource { get; init; }

    /// <summary>A recovery, or a restart in a protected cluster, stopped its replication, and it has not been seen started since.</summary>
    public bool WasInterrupted { get; init; }

    /// <summary>The primary whose commits it must not acknowledge, and was seen not to; null for none.</summary>
    public InstanceKey? ExcludedBy { get; init; }

    /// <summary>It stopped replicating and became writable while the primary kept working.</summary>
    public bool HasDeparted { get; init; }

    /// <summary>It has lost the primary's role, and has not been seen as a replica since.</summary>
    public bool WasDemoted { get; init; }

    /// <summary>It is read-only.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>It is read-only for privileged accounts too.</summary>
    public bool IsSuperReadOnly { get; init; }

    /// <summary>The replica side of semi-synchronous replication is enabled.</summary>
    public bool Acknowledges { get; init; }

    /// <summary>The source side of semi-synchronous replication is enabled.</summary>
    public bool WaitsForReplicas { get; init; }

    /// <summary>Its settings at the last probe. One that has changed since without a restart was changed by an operator.</summary>
    public SeenSettings? Seen { get; init; }

    /// <summary>The name of its replication channel; empty for the default channel.</summary>
    public string Channel { get; init; } = "";

    /// <summary>The options of that channel; null if they are unknown.</summary>
    public ChannelOptions? Options { get; init; }
}
