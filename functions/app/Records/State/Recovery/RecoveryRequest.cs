using System.Text.Json.Serialization;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Records;

/// <summary>Input of a recovery.</summary>
public sealed record RecoveryRequest : StoredRecord
{
    /// <summary>The actor of automatic recoveries.</summary>
    public const string AutomaticActor = "ham4db";

    /// <summary>The ID of the nonexistent cluster that the startup self-test recovers.</summary>
    public const string SelfTestClusterId = "rehearsal";

    /// <summary>Id of the recovery, made by who asks; empty to have one made.</summary>
    public string Uid { get; init; } = "";

    /// <summary>The cluster.</summary>
    public required string ClusterId { get; init; }

    /// <summary>Its name now.</summary>
    public string ClusterName { get; init; } = "";

    /// <summary>Its alias now.</summary>
    public string ClusterAlias { get; init; } = "";

    /// <summary>What it is for.</summary>
    public RecoveryKind Kind { get; init; }

    /// <summary>The finding that it answers.</summary>
    public AnalysisCode Code { get; init; }

    /// <summary>The instance that it is about: the primary that loses its role, the source that is lost, or the primary whose settings change.</summary>
    public required InstanceKey Primary { get; init; }

    /// <summary>Its server process; null if unknown.</summary>
    public FailedProcess? Process { get; init; }

    /// <summary>Its replicas now.</summary>
    public IReadOnlyList<InstanceKey> Replicas { get; init; } = [];

    /// <summary>Those that call themselves connected, and whose heartbeats are overdue.</summary>
    public IReadOnlyList<ReceiverProgress> SilentReplicas { get; init; } = [];

    /// <summary>The replicas that confirmed the primary's failure to the monitor; empty for an operator's command.</summary>
    public IReadOnlyList<InstanceKey> Witnesses { get; init; } = [];

    /// <summary>The replicas whose receivers were started, and that a failover therefore stops.</summary>
    public IReadOnlyList<InstanceKey> Receiving { get; init; } = [];

    /// <summary>The successor that was asked for; null to choose the best.</summary>
    public InstanceKey? Designated { get; init; }

    /// <summary>Choose a successor of a planned takeover where none is designated and there are several.</summary>
    public bool ChooseSuccessor { get; init; }

    /// <summary>Start replication on the demoted primary after a planned takeover.</summary>
    public bool StartOldPrimary { get; init; }

    /// <summary>A person asked: blocks and switches are passed over.</summary>
    public bool IsForced { get; init; }

    /// <summary>That operator accepts a known loss, which <c>DataLossPolicy: require</c> otherwise refuses.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>An operator wants the primary replaced even if it responds.</summary>
    public bool IgnoreLiveness { get; init; }

    /// <summary>Treat the primary as dead even if it answers: it is fenced first. One with an older state answers, and must not go on as the primary.</summary>
    public bool ReplacesLiving => IgnoreLiveness || Code == AnalysisCode.OutdatedPrimary || ReplacesStuck();

    /// <summary>Whether the primary responds to pings, but cannot commit because of a full disk.</summary>
    public bool ReplacesStuck() =>
        this is { Code: AnalysisCode.UnreachablePrimary, Kind: RecoveryKind.DeadPrimary, IgnoreLiveness: false };

    /// <summary>Whether the primary responds, but accepts no writes, and its agent is not there to open it.</summary>
    public bool ReplacesClosed() => this is { Code: AnalysisCode.NoWriteablePrimary, Kind: RecoveryKind.DeadPrimary };

    /// <summary>The command that asks, by orchestrator's name as far as that tells hooks; empty for none.</summary>
    public string Command =>
        this switch
        {
            { Kind: RecoveryKind.PlannedTakeover } => "graceful-master-takeover",
            { IgnoreLiveness: true, IsForced: true, Designated: null } => "force-master-failover",
            { IgnoreLiveness: true, IsForced: true } => "force-master-takeover",
            _ => "",
        };

    /// <summary>Who asked.</summary>
    public string Actor { get; init; } = AutomaticActor;

    /// <summary>The process that found the primary dead; empty for an operator's request.</summary>
    public string SeenBy { get; init; } = "";

    /// <summary>The manager that is gone and whose recovery, <see cref="Uid"/>, is gone on with; empty for a new one.</summary>
    public string TakesOverFrom { get; init; } = "";

    /// <summary>The recovery <see cref="Uid"/> has ended in doubt, and is opened again.</summary>
    public bool IsResumed { get; init; }

    /// <summary>That recovery is to be undone and not completed.</summary>
    public bool IsUndone { get; init; }

    /// <summary>When the trouble was first noticed (UTC).</summary>
    public DateTimeOffset? NoticedAt { get; init; }

    /// <summary>What the monitor had observed of the primary; null if it answers, and for an operator's command.</summary>
    public PrimaryOutage? Outage { get; init; }

    /// <summary>
    /// On how many servers the recovery must hold its lock, as far as that many answer: the size of the quorum that
    /// let it start. 0 where no quorum applies.
    /// </summary>
    public int LockQuorum { get; init; }

    /// <summary>The primary is read-only because it has restarted, and not by an operator's choice.</summary>
    public bool FollowsRestart { get; init; }

    /// <summary>The primary has restarted as a replica, so it has written no log that could overwrite its replicas'.</summary>
    public bool IsReverted { get; init; }

    /// <summary>How long a switchover may stop writes; null for the cluster's budget.</summary>
    public int? BudgetMilliseconds { get; init; }

    /// <summary>The operator asked for a recovery without hooks, as <c>recover-lite</c> does.</summary>
    public bool SkipsHooks { get; init; }

    /// <summary>The agents' term that the recovery is to end; null for their current one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? EndsTerm { get; init; }

    /// <summary>That term can never commit again, so the recovery stops no working primary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasTermEnded { get; init; }

    /// <summary>The standby site to which an operator moves the primary; null keeps it at its own.</summary>
    public string? Site { get; init; }
}
