namespace Ham4Db.Functions.Records;

/// <summary>The last decision about where a cluster's writes go. Checks, routers and events all follow it.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Primary">The server that gets the writes.</param>
public sealed record ClusterRoute(string ClusterId, InstanceKey Primary) : StoredRecord
{
    /// <summary>The cluster's epoch at the latest change.</summary>
    public long Epoch { get; init; }

    /// <summary>Rises when the primary changes, and when a hold begins or ends.</summary>
    public long Revision { get; init; }

    /// <summary>The recovery that promoted the primary; empty if none did.</summary>
    public string RecoveryUid { get; init; } = "";

    /// <summary>A switchover promoted the primary, and has closed the connections to the old one itself.</summary>
    public bool IsPlanned { get; init; }

    /// <summary>For how long the switchover of <see cref="Epoch"/> may hold the routers; null if it does not.</summary>
    public TimeSpan? Hold { get; init; }

    /// <summary>The routers that serve the cluster.</summary>
    public IReadOnlyList<RouterStatus> Routers { get; init; } = [];

    /// <summary>Why a key-value store does not name the primary; empty if all of them do.</summary>
    public string KeyProblem { get; init; } = "";

    /// <summary>Events that were stored with their change and are not queued yet.</summary>
    public IReadOnlyList<HookEvent> Outbox { get; init; } = [];

    /// <summary>The status of a router; null if it does not serve the cluster.</summary>
    public RouterStatus? Find(string id) => Routers.FirstOrDefault(router => router.Id == id);
}
