namespace Ham4Db.Functions.Changes;

/// <summary>Input of a rejoin.</summary>
/// <param name="Ticket">The recovery that demoted the instance.</param>
/// <param name="Key">The instance that was left behind.</param>
/// <param name="Primary">The cluster's primary.</param>
public sealed record RejoinRequest(EpochTicket Ticket, InstanceKey Key, InstanceKey Primary)
{
    /// <summary>It was never the primary: it is a replica that was away when its source lost the role.</summary>
    public bool IsReplica { get; init; }

    /// <summary>The cluster's generation when it was started.</summary>
    public int Generation { get; init; }
}
