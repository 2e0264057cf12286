using System.Text.Json.Serialization;

namespace Ham4Db.Core.Model;

/// <summary>An instance as the cluster knows it: its last good snapshot and how the latest probes went.</summary>
public sealed record ClusterMember : StoredRecord
{
    /// <summary>The last good snapshot.</summary>
    public required InstanceSnapshot Snapshot { get; init; }

    /// <summary>The latest probe that ended succeeded. What the snapshot says is current.</summary>
    public bool IsLastCheckValid { get; init; } = true;

    /// <summary>The latest probe failed, but only after the server had begun to answer.</summary>
    public bool IsLastCheckPartial { get; init; }

    /// <summary>When the latest probe ended (UTC).</summary>
    public DateTimeOffset LastChecked { get; init; }

    /// <summary>Why the latest probe failed; empty after a success.</summary>
    public string LastCheckError { get; init; } = "";

    /// <summary>The agent beside it says that the server does not run; it can be started.</summary>
    public bool IsKnownDown { get; init; }

    /// <summary>It has never answered this manager: a replica that cannot reach it names it as its source. All else that is said of it is a guess.</summary>
    public bool IsUnseen { get; init; }

    /// <summary>The configuration names it, so that though it is <see cref="IsUnseen"/> it is known to belong here.</summary>
    public bool IsExpected { get; init; }

    /// <summary>It is the primary, and is read-only because of a restart or an unfinished undo, not by an operator's choice.</summary>
    public bool RestartedReadOnly { get; init; }

    /// <summary>How many restarts were noticed. A setting that changed without one was changed by an operator.</summary>
    public int Restarts { get; init; }

    /// <summary>The latest probe before its last noticed restart, by the manager's clock; null if none was noticed.</summary>
    public DateTimeOffset? StartedAfter { get; init; }

    /// <summary>It had no source before and after its last restart, which therefore discarded no relay log.</summary>
    public bool HadNoSourceAtRestart { get; init; }

    /// <summary>It was a replica, and has been read-only without a source since a restart.</summary>
    public bool RestartedWithoutSource { get; init; }

    /// <summary>It holds the term and has restarted as a replica: the member as it was before that; otherwise null.</summary>
    [JsonIgnore]
    public ClusterMember? BeforeReverting { get; init; }

    /// <summary>It was restored to a state from before its promotion, so the primary that it was counts as lost.</summary>
    [JsonIgnore]
    public bool IsReverted { get; init; }

    /// <summary>Transactions of its own that it had as a primary before it restarted, and lacks since: it runs on an older state. Empty for none.</summary>
    public string LostAtRestart { get; init; } = "";

    /// <summary>Transactions that it had received from its source, and dropped with its relay log; empty for none.</summary>
    public string DiscardedGtidSet { get; init; } = "";

    /// <summary>Active downtime, if any.</summary>
    public Downtime? Downtime { get; init; }

    /// <summary>The instance is under maintenance and left out of the analysis.</summary>
    public bool InMaintenance { get; init; }

    /// <summary>A rebuild is running on it, which also counts as maintenance.</summary>
    public bool IsRebuilding { get; init; }

    /// <summary>Ham4Db itself has started that rebuild, because the member had failed.</summary>
    [JsonIgnore]
    public bool IsRebuildAutomatic { get; init; }

    /// <summary>A running rebuild gets its copy from it.</summary>
    [JsonIgnore]
    public bool IsDonor { get; init; }

    /// <summary>The stored term names it as the primary.</summary>
    [JsonIgnore]
    public bool HoldsTerm { get; init; }

    /// <summary>The term names another server, and no probe has reached this one since that promotion.</summary>
    [JsonIgnore]
    public bool PredatesTerm { get; init; }

    /// <summary>It is the primary of a protected term, so each of its commits has waited for a replica.</summary>
    [JsonIgnore]
    public bool HoldsProtectedTerm { get; init; }

    /// <summary>The agents of its cluster elect the primary, and decide every server's role and commit settings.</summary>
    [JsonIgnore]
    public bool IsUnderElections { get; init; }

    /// <summary>The placement of its cluster; see <see cref="MemberPlacement"/>.</summary>
    [JsonIgnore]
    public Placement? Placement { get; init; }

    /// <summary>Promotion rule in force: registered, else detected, else neutral.</summary>
    public PromotionRule PromotionRule { get; init; } = PromotionRule.Neutral;

    /// <summary>Transactions that it has and its source never had; empty for none, null when unknown.</summary>
    public string? ErrantGtidSet { get; init; }

    /// <summary>Since when the binary log position, or what is executed, has stood still while semi-synchronous commits wait; null when it moves.</summary>
    public DateTimeOffset? BinlogPositionUnchangedSince { get; init; }

    /// <summary>How long probes have seen the same commit waiting for an acknowledgment.</summary>
    public TimeSpan CommitWait { get; init; }

    /// <summary>Host under which its replicas find it, other than its own; empty for none.</summary>
    public string VirtualHost { get; init; } = "";

    /// <summary>How it last encrypted its connection to a source; null when it did not, or never had one.</summary>
    public ReplicationTls? LastReplicationTls { get; init; }

    /// <summary>A failover took its role away; it must not be writable until it has rejoined.</summary>
    public bool IsDemoted { get; init; }

    /// <summary>It is demoted, no probe has seen it read-only since, and it is not known to be down.</summary>
    public bool IsUnfenced { get; init; }

    /// <summary>An operator took it out of the cluster while the primary kept working, so it is no rival of a primary.</summary>
    public bool HasDeparted { get; init; }

    /// <summary>It was demoted, and has transactions that its successor lacks.</summary>
    public bool IsDiverged { get; init; }

    /// <summary>Since when its probes have shown fewer acknowledgers than its commits need; null if that is unknown or over.</summary>
    public DateTimeOffset? ShortfallSince { get; init; }

    /// <summary>A protected cluster replaced it and lost no commit and no replica, so what only it has is never acknowledged.</summary>
    [JsonIgnore]
    public bool WasReplacedWithoutLoss { get; init; }

    /// <summary>It answers on open connections, and the periodic check could not open a new one.</summary>
    public bool RefusesNewConnections { get; init; }

    /// <summary>Its agent has found a disk without space, and no probe has succeeded since space was freed.</summary>
    public bool HasFullDisk { get; init; }

    /// <summary>How long it has answered every probe only in part, or with a full disk not at all.</summary>
    public TimeSpan StuckFor { get; init; }

    /// <summary>It has received nothing for some time, although its source has kept writing.</summary>
    public bool IsReceiverStalled { get; init; }

    /// <summary>The configuration declares the signs of another manager on this server to be leftovers.</summary>
    public bool IgnoresOtherManager { get; init; }

    /// <summary>The timeout that a distant server needs; zero if the usual timeouts suffice.</summary>
    public TimeSpan Patience { get; init; }

    /// <summary>It is unreachable, and may have run for a while after <see cref="Snapshot"/> with other settings.</summary>
    public bool RanUnseen { get; init; }

    /// <summary>Its host refused the connection of the latest probe.</summary>
    public bool RefusesConnections { get; init; }

    /// <summary>Since when every probe has found its server down, by the manager's clock; null if the latest did not.</summary>
    public DateTimeOffset? DownSince { get; init; }

    /// <summary>Since when every probe had found its server down before its latest start; null if none had.</summary>
    public DateTimeOffset? WasDownSince { get; init; }

    /// <summary>It is probed through its agent, and the latest probe did not reach that agent.</summary>
    public bool LacksAgent { get; init; }

    /// <summary>The latest probe got no answer from the server or its host.</summary>
    public bool IsSilent { get; init; }

    /// <summary>
    /// The epoch of the latest promotion that the manager knew of when it began the probe of <see cref="Snapshot"/>; null
    /// if that was not recorded.
    /// </summary>
    public long? ProbedAfterEpoch { get; init; }

    /// <summary>The clock that this member's times were read from; null if that was not recorded.</summary>
    public ClockMark? Clock { get; init; }

    /// <summary>Address.</summary>
    public InstanceKey Key => Snapshot.Key;

    /// <summary>When its process started, by the manager's clock. A step of the server's clock distorts the uptime.</summary>
    public DateTimeOffset FindStart() =>
        StartedAfter > Snapshot.FindStart() ? StartedAfter.Value : Snapshot.FindStart();

    /// <summary>Whether the latest probe found that its agent has fenced it, and therefore keeps it down.</summary>
    public bool IsKeptDown() => IsLastCheckValid && Snapshot.Condition?.State == ServerState.Fenced;

    /// <summary>A usual timeout, or the longer one that this server needs.</summary>
    public TimeSpan Allow(TimeSpan usual) => Patience > usual ? Patience : usual;

    /// <summary>The replica as it would report itself once it noticed that its source is gone.</summary>
    public ClusterMember AsDisconnected()
    {
        if (Snapshot.Replication is not { } channel)
        {
            return this;
        }

        return this with
        {
            Snapshot = Snapshot with { Replication = channel with { Receiver = ReplicationThreadState.Other } },
        };
    }
}
