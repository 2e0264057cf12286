using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Api;

/// <summary>What runs, what waits, and who probes.</summary>
/// <param name="Process">The process that answers.</param>
/// <param name="Running">Orchestrations that have begun and not ended.</param>
/// <param name="Pending">Orchestrations that were accepted and have not begun.</param>
/// <param name="IsCut">There are more than were counted.</param>
/// <param name="Orchestrations">The oldest of them; for callers who may see some clusters only, of those that work on one of these.</param>
/// <param name="IsHostTold">The host's own queues are among the queues. On Azure they are not: there the task scheduler or the storage account shows them.</param>
/// <param name="Queues">Queues and how much waits in them.</param>
/// <param name="Probers">Which process probes how much of what the caller may see. There is one, and with several managers or ProbeShards there may be several.</param>
/// <param name="Managers">The managers that share the store and live; none where there is but one.</param>
internal sealed record WorkView(
    string Process,
    int Running,
    int Pending,
    bool IsCut,
    IReadOnlyList<OrchestrationView> Orchestrations,
    bool IsHostTold,
    IReadOnlyList<QueueView> Queues,
    IReadOnlyList<ProberView> Probers,
    IReadOnlyList<ManagerView> Managers
);

/// <summary>An orchestration that has not ended.</summary>
/// <param name="Id">Its id; of those that work on a cluster it holds the cluster's id, between colons or behind one.</param>
/// <param name="Name">What it does.</param>
/// <param name="IsPending">It was accepted and has not begun.</param>
/// <param name="CreatedAt">When it was accepted (UTC).</param>
/// <param name="UpdatedAt">When it made its last step (UTC).</param>
internal sealed record OrchestrationView(
    string Id,
    string Name,
    bool IsPending,
    DateTimeOffset CreatedAt,
    DateTimeOffset UpdatedAt
);

/// <summary>A queue.</summary>
/// <param name="Name">orchestrations (what was sent to them), activities, entities (what they are asked), webhooks, or the name of a queue of messages.</param>
/// <param name="Waiting">What may go on now, with what is just being worked on.</param>
/// <param name="Later">What waits for its time.</param>
/// <param name="OldestSeconds">For how long, at least, the one has waited that came first; null when none waits. Of webhooks those count too that wait for a further attempt.</param>
internal sealed record QueueView(string Name, int Waiting, int Later, double? OldestSeconds)
{
    public static QueueView Of(WorkQueue queue) =>
        new(queue.Name, queue.Waiting, queue.Later, queue.Oldest is { } age ? Math.Round(age.TotalSeconds, 1) : null);
}

/// <summary>A process that probes.</summary>
/// <param name="Process">Its machine; empty for clusters that have not been probed yet.</param>
/// <param name="Clusters">Clusters that it probed last.</param>
/// <param name="Instances">Their instances.</param>
/// <param name="OldestSeconds">The age of the oldest probe among its clusters; null if none was probed yet.</param>
internal sealed record ProberView(string Process, int Clusters, int Instances, double? OldestSeconds);

/// <summary>A manager that shares the store with others.</summary>
/// <param name="Name">Its name; it has another one after each start.</param>
/// <param name="Address">Where it serves.</param>
/// <param name="IsLead">It does what is to be done once: tells webhooks, publishes primaries, keeps the store in order.</param>
/// <param name="Version">Its version.</param>
/// <param name="StartedAt">When it started.</param>
/// <param name="SeesLess">It could not reach some databases lately, and left them to others.</param>
internal sealed record ManagerView(
    string Name,
    string Address,
    bool IsLead,
    string Version,
    DateTimeOffset StartedAt,
    bool SeesLess
);

/// <summary>A manager, and whether it is running.</summary>
/// <param name="Name">Its name. A manager that shares its store has another one after each start.</param>
/// <param name="Address">Where it serves.</param>
/// <param name="IsMissing">It has been silent for 30 s without having stopped, and no other manager has replaced it.</param>
/// <param name="IsLead">It does what is to be done once, such as delivering webhooks.</param>
/// <param name="Version">Its version.</param>
/// <param name="SeenAt">Its last sign of life (UTC, by its own clock).</param>
/// <param name="IsDiskFull">It cannot write to its data directory, and starts no recovery.</param>
/// <param name="IsOverloaded">It is short of processor time, and waits longer for servers.</param>
/// <param name="Clusters">The number of clusters that it has probed last.</param>
internal sealed record ManagerStateView(
    string Name,
    string Address,
    bool IsMissing,
    bool IsLead,
    string Version,
    DateTimeOffset SeenAt,
    bool IsDiskFull,
    bool IsOverloaded = false,
    int Clusters = 0
);
