using System.Text.Json.Serialization;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>The user's rules for choosing a new primary. Patterns are decided by the caller: core gets their outcome.</summary>
public sealed record RecoveryPolicy
{
    /// <summary>What a plan says under <see cref="HasDisabledHooks"/>.</summary>
    public const string DisabledHooks = "The configured hooks will not run until RunProcessHooks is true.";

    /// <summary>Hooks are configured, and running them has not been enabled.</summary>
    public bool HasDisabledHooks { get; init; }

    /// <summary>What every plan that replaces a server leaves undone.</summary>
    internal IReadOnlyList<string> Omissions => HasDisabledHooks ? [DisabledHooks] : [];

    /// <summary>What may be lost.</summary>
    public DataLossPolicy DataLoss { get; init; } = DataLossPolicy.Prefer;

    /// <summary>A person insists: what is only doubtful, and no known loss, does not forbid it.</summary>
    public bool IsForced { get; init; }

    /// <summary>An operator has accepted a known loss too.</summary>
    [JsonIgnore]
    public bool AcceptsLoss { get; init; }

    /// <summary>The old primary kept running long after its last probe, which therefore proves nothing.</summary>
    public bool OldPrimaryRanUnseen { get; init; }

    /// <summary>The old primary has restarted as a replica, and its snapshot is from before that.</summary>
    public bool IsOldPrimaryReverted { get; init; }

    /// <summary>The new primary must be in the old one's data centre.</summary>
    public bool PreventCrossDataCenter { get; init; }

    /// <summary>The new primary must be in the old one's region.</summary>
    public bool PreventCrossRegion { get; init; }

    /// <summary>Refuse a candidate whose lag in seconds is at least this; null for no limit.</summary>
    public long? FailPromotionOnLagSeconds { get; init; }

    /// <summary>Refuse a candidate that has not applied everything that it received.</summary>
    public bool FailPromotionIfApplierBehind { get; init; }

    /// <summary>Lag in seconds above which a planned takeover is refused.</summary>
    public long MaintenanceLagSeconds { get; init; } = 20;

    /// <summary>Instances that PromotionIgnoreHostnameFilters excludes.</summary>
    public IReadOnlySet<InstanceKey> IgnoredForPromotion { get; init; } = new HashSet<InstanceKey>();

    /// <summary>Members to which a router could not send writes.</summary>
    [JsonIgnore]
    public IReadOnlyCollection<InstanceKey> Unroutable { get; init; } = [];

    /// <summary>Standbys that were found with the log of a returned primary over their own, before they were cut off from it.</summary>
    public IReadOnlySet<InstanceKey> Overwritten { get; init; } = new HashSet<InstanceKey>();

    /// <summary>An account of replication is configured, so that it need not be read from an instance.</summary>
    public bool HasReplicationCredentials { get; init; }

    /// <summary>The replication account that a password rotation has replaced; null for none.</summary>
    public string? RetiredReplicationUser { get; init; }

    /// <summary>Making a MySQL server read-only also sets super_read_only.</summary>
    public bool UsesSuperReadOnly { get; init; } = true;

    /// <summary>Check that replication filters of source and replica agree.</summary>
    public bool VerifyReplicationFilters { get; init; }

    /// <summary>Only the other co-primary may replace a lost co-primary.</summary>
    public bool CoPrimaryMustPromoteOther { get; init; }

    /// <summary>Replicas that are left behind are detached from their lost source.</summary>
    public bool DetachLostReplicas { get; init; }

    /// <summary>Replicas that are delayed by more than this in seconds are moved after all others; null for none.</summary>
    public long? PostponeDelaySeconds { get; init; }

    /// <summary>The number of semi-synchronous replicas is to be what their primary waits for, not more.</summary>
    public bool ExactSemiSyncReplicas { get; init; }

    /// <summary>Priorities of semi-synchronous replicas are told, so that 0 means never.</summary>
    public bool HasSemiSyncPriorities { get; init; }

    /// <summary>A switchover cannot make the old primary a replica, as on PostgreSQL without an agent.</summary>
    public bool OldPrimaryStaysPrimary { get; init; }

    /// <summary>The site to which an operator moves the primary; null keeps it at its own.</summary>
    public string? Site { get; init; }
}
