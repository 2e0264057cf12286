using System.Text.Json.Serialization;
using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Records;

/// <summary>All decisions about one cluster. <see cref="ClusterEntity"/> is its only writer, until it stalls.</summary>
public sealed record ClusterState : StoredRecord
{
    /// <summary>Epoch of the latest recovery or operation.</summary>
    public long Epoch { get; init; }

    /// <summary>Rises when stalled work is replaced. Each generation has its own entity and orchestrations.</summary>
    public int Generation { get; init; }

    /// <summary>The recovery that runs.</summary>
    public RecoveryRecord? ActiveRecovery { get; init; }

    /// <summary>Which manager works on the latest recovery or operation; may be null where managers are not told apart.</summary>
    public ManagerWork? Work { get; init; }

    /// <summary>The latest recovery that ended.</summary>
    public RecoveryRecord? LastRecovery { get; init; }

    /// <summary>The operation that runs; never one beside a recovery.</summary>
    public OperationRecord? ActiveOperation { get; init; }

    /// <summary>The latest operation that ended.</summary>
    public OperationRecord? LastOperation { get; init; }

    /// <summary>Recoveries that hold further automatic ones back, newest first.</summary>
    public IReadOnlyList<RecentRecovery> RecentRecoveries { get; init; } = [];

    /// <summary>Which server process accepts writes; null until a primary has been seen or promoted.</summary>
    [JsonPropertyName("latestPromotion")]
    public Term? Term { get; init; }

    /// <summary>The cluster has held elections, and an agent that was down at their end may still take part in them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasEndedElections { get; init; }

    /// <summary>Counts the changes of what agents keep of a protected cluster; see <see cref="TermCopy"/>.</summary>
    public long TermRevision { get; init; }

    /// <summary>The latest change of the primary that was left in doubt; see <see cref="FindUnsettled"/>.</summary>
    public UnsettledRecovery? Unsettled { get; init; }

    /// <summary>What the cluster should look like.</summary>
    public DesiredState Desired { get; init; } = new();

    /// <summary>The verdict that webhooks were last told of; null if none was.</summary>
    public HealthState? AnnouncedHealth { get; init; }

    /// <summary>Webhooks were told that the cluster has lost its protection, and not yet that it is back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnprotectedAnnounced { get; init; }

    /// <summary>Demoted primaries that have not rejoined.</summary>
    public IReadOnlyList<DemotedInstance> Demoted { get; init; } = [];

    /// <summary>Downtimes, by the instance's key as text.</summary>
    public IReadOnlyDictionary<string, Downtime> Downtimes { get; init; } = new Dictionary<string, Downtime>();

    /// <summary>Maintenance, by the instance's key as text; see <see cref="MaintenanceRecord.IsActive"/>.</summary>
    public IReadOnlyDictionary<string, MaintenanceRecord> Maintenance { get; init; } =
        new Dictionary<string, MaintenanceRecord>();

    /// <summary>Registered promotion rules, by the instance's key as text.</summary>
    public IReadOnlyDictionary<string, RegisteredPromotionRule> PromotionRules { get; init; } =
        new Dictionary<string, RegisteredPromotionRule>();

    /// <summary>Hosts under which replicas are to find an instance, by its key as text.</summary>
    public IReadOnlyDictionary<string, string> VirtualNames { get; init; } = new Dictionary<string, string>();

    /// <summary>The alias that an operator gave the cluster, which takes precedence over any other; empty for none.</summary>
    public string AliasOverride { get; init; } = "";

    /// <summary>Alias by ClusterNameToAlias that the cluster had under the name of an earlier primary: who knows it by that goes on to. Empty for none.</summary>
    public string FormerAlias { get; init; } = "";

    /// <summary>The latest incident, which may have ended; see <see cref="FindIncident"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Incident? Incident { get; init; }

    /// <summary>Active detections.</summary>
    public IReadOnlyList<Detection> Detections { get; init; } = [];

    /// <summary>Detections that were announced, each with the time of that: not again while that is recent.</summary>
    public IReadOnlyList<Detection> Announced { get; init; } = [];

    /// <summary>What was decided and is yet to be put on its way to webhooks: it is written with the decision itself, so that neither is without the other.</summary>
    public IReadOnlyList<HookEvent> Outbox { get; init; } = [];

    /// <summary>The latest recovery that was refused; null when none is wanted.</summary>
    public BlockedRecovery? Block { get; init; }

    /// <summary>Automatic recoveries of this cluster are switched off.</summary>
    public bool AreRecoveriesDisabled { get; init; }

    /// <summary>The running rebuilds and the latest ones that have ended, newest first.</summary>
    public IReadOnlyList<RebuildRecord> Rebuilds { get; init; } = [];

    /// <summary>Whether the agents elect the primary.</summary>
    public bool HoldsElections() => Term?.Election is not null;

    /// <summary>The change of the primary that is still in doubt; null if the role has been decided since.</summary>
    public UnsettledRecovery? FindUnsettled() =>
        Unsettled is { Recovery: var recovery }
        && (Term?.Epoch ?? 0) < recovery.Epoch
        && Demoted.Any(demoted => demoted.Key == recovery.Failed && demoted.RecoveryUid == recovery.Uid)
            ? Unsettled
            : null;

    /// <summary>The incident that is open. It ends after a minute without a detection or a recovery of its own.</summary>
    public Incident? FindIncident(DateTimeOffset now) =>
        Incident is { } latest
        && (
            Detections.Count > 0
            || ActiveRecovery?.IncidentId == latest.Id
            || (now - latest.ActiveAt).Duration() < TimeSpan.FromMinutes(1)
        )
            ? latest
            : null;

    /// <summary>The site of a server.</summary>
    public string FindSite(InstanceKey key) => Desired.Placement?.Of(key).Site ?? Placement.FirstSite;

    /// <summary>Whether a running rebuild gets its copy from a server.</summary>
    public bool IsDonor(InstanceKey key) =>
        Rebuilds.Any(rebuild => rebuild.Phase < RebuildPhase.Cleanup && rebuild.Request.Donor == key);

    /// <summary>Whether a rebuild has reserved a server.</summary>
    /// <param name="key">The server.</param>
    /// <param name="actor">Who must have started it; null for anyone.</param>
    public bool IsRebuilding(InstanceKey key, string? actor = null) =>
        Rebuilds.Any(rebuild =>
            rebuild.Phase != RebuildPhase.Ended
            && rebuild.Request.Instance == key
            && (actor is null || rebuild.Actor == actor)
        );

    /// <summary>The demotion of a server. With zones or sites, that of the last failover outlasts its rejoin, because the replicas that failed with it may return later.</summary>
    public DemotedInstance? FindDemotion(InstanceKey? key) =>
        Demoted.FirstOrDefault(demoted => demoted.Key == key)
        ?? (
            LastRecovery is { Status: RecoveryStatus.Succeeded, Plan: { Kind: RecoveryKind.DeadPrimary } plan } last
            && last.Failed == key
            && Desired.Placement is not null
                ? new()
                {
                    Key = last.Failed,
                    RecoveryUid = last.Uid,
                    At = last.StartedAt,
                    WasProtected = HoldsElections() && plan.Loss.Verdict == LossVerdict.None,
                    LostItsSite = plan.Site is not null,
                    Successor = plan.Candidate,
                    PromotedAt = plan.Steps.FirstOrDefault(step => step.Kind == PlanStepKind.WaitForApply)?.GtidSet
                        ?? "",
                }
                : null
        );
}
