using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Records;

/// <summary>What a drill has measured so far.</summary>
/// <param name="Primary">The server that the fault hit.</param>
/// <param name="StruckAt">When the fault was ordered (UTC).</param>
/// <param name="Epoch">The cluster's epoch then. The drill's failover has a later one.</param>
public sealed record DrillReport(InstanceKey Primary, DateTimeOffset StruckAt, long Epoch) : StoredRecord
{
    /// <summary>The failover; empty until it has succeeded.</summary>
    public string RecoveryUid { get; init; } = "";

    /// <summary>The server that it promoted.</summary>
    public InstanceKey? Successor { get; init; }

    /// <summary>From the fault until the failover had verified that the successor acknowledges commits.</summary>
    public long? OutageMilliseconds { get; init; }

    /// <summary>From the fault until the cluster was healthy again, with the old primary as a replica.</summary>
    public long? RepairMilliseconds { get; init; }

    /// <summary>The loss, after the old primary's log was compared with its successor's.</summary>
    public LossVerdict? Loss { get; init; }
}
