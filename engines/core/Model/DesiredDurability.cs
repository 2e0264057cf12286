namespace Ham4Db.Core.Model;

/// <summary>How many replicas should acknowledge a commit, and what happens when too few can.</summary>
public sealed record DesiredDurability : StoredRecord
{
    /// <summary>The number of replicas that a commit waits for; 0 for asynchronous replication.</summary>
    public int Acknowledgers { get; init; }

    /// <summary>What happens while fewer replicas can acknowledge.</summary>
    public ShortfallPolicy WhenTooFew { get; init; }

    /// <summary>The semi-synchronous timeout and wait point; null on other engines, and where commits do not wait.</summary>
    public SemiSyncSafety? Safety { get; init; }

    /// <summary>PostgreSQL's synchronous_standby_names when the durability was last in force; empty elsewhere.</summary>
    public string StandbyNames { get; init; } = "";

    /// <summary>The primary on which the durability was last in force.</summary>
    public InstanceKey? ConfirmedOn { get; init; }

    /// <summary>Only earlier releases set this, to the latest PostgreSQL primary that listed every standby.</summary>
    public InstanceKey? AllListedOn { get; init; }

    /// <summary>
    /// The <see cref="ClusterMember.Restarts"/> of that primary at the time; null since too few replicas could
    /// acknowledge. A weaker setting is an operator's decision only if this still matches.
    /// </summary>
    public int? ConfirmedAtRestart { get; init; }

    /// <summary>An operator has set <see cref="Acknowledgers"/>, and the primary does not have that setting yet.</summary>
    public bool IsRequested { get; init; }

    /// <summary>An operator chose <see cref="Acknowledgers"/>, so a higher number from an old configuration file is drift.</summary>
    public bool IsChosen { get; init; }

    /// <summary>Whether the durability has been in force on a primary since its last start.</summary>
    public bool IsConfirmedOn(ClusterMember primary) =>
        ConfirmedOn == primary.Key && ConfirmedAtRestart == primary.Restarts;
}
