namespace Ham4Db.Core.Model;

/// <summary>What one full probe of an instance saw. Immutable; everything in it comes from the server and is untrusted text.</summary>
public sealed record InstanceSnapshot
{
    /// <summary>The address that was probed.</summary>
    public required InstanceKey Key { get; init; }

    /// <summary>When the server answered (UTC).</summary>
    public required DateTimeOffset SeenAt { get; init; }

    /// <summary>Identity of the server: server_uuid or MariaDB's server_uid; of PostgreSQL and openGauss the system identifier, which all servers of a cluster share. Empty when it has none.</summary>
    public string ServerId { get; init; } = "";

    /// <summary>MySQL's numeric server_id; 0 when not applicable.</summary>
    public long ServerNumber { get; init; }

    /// <summary>The name that the server calls itself by (@@hostname or report_host).</summary>
    public string ReportedHost { get; init; } = "";

    /// <summary>The product.</summary>
    public ServerFlavor Flavor { get; init; }

    /// <summary>Version string.</summary>
    public string Version { get; init; } = "";

    /// <summary>Version comment.</summary>
    public string VersionComment { get; init; } = "";

    /// <summary>The data directory as the server reports it; empty if unknown.</summary>
    public string DataDirectory { get; init; } = "";

    /// <summary>When the server process started, as exactly as the server tells it; null where only <see cref="UptimeSeconds"/> is known.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>Seconds since the server started.</summary>
    public long UptimeSeconds { get; init; }

    /// <summary>Refuses writes of ordinary users.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Refuses writes of privileged users too.</summary>
    public bool IsSuperReadOnly { get; init; }

    /// <summary>A setting that is on and keeps applications from writing whatever read_only says; empty for none.</summary>
    public string WriteBarrier { get; init; } = "";

    /// <summary>Writes a binary log.</summary>
    public bool LogBin { get; init; }

    /// <summary>Writes to its binary log what it receives by replication.</summary>
    public bool LogReplicaUpdates { get; init; }

    /// <summary>STATEMENT, MIXED or ROW; empty when there is no binary log.</summary>
    public string BinlogFormat { get; init; } = "";

    /// <summary>FULL, MINIMAL or NOBLOB.</summary>
    public string BinlogRowImage { get; init; } = "";

    /// <summary>Its binlog-do-db and binlog-ignore-db options; null if it logs every schema.</summary>
    public string? BinlogFilter { get; init; }

    /// <summary>The PostgreSQL settings that must not be lower on a standby than on its primary; null if unknown.</summary>
    public IReadOnlyDictionary<string, int>? StandbyLimits { get; init; }

    /// <summary>It refuses unencrypted connections: require_secure_transport.</summary>
    public bool RequiresTls { get; init; }

    /// <summary>The instance's own binary log coordinates.</summary>
    public BinlogCoordinates BinlogPosition { get; init; } = BinlogCoordinates.None;

    /// <summary>Which GTID notation the instance records.</summary>
    public GtidKind GtidKind { get; init; }

    /// <summary>MySQL's gtid_mode (ON, OFF, ON_PERMISSIVE, …); empty elsewhere.</summary>
    public string GtidMode { get; init; } = "";

    /// <summary>Everything that the instance has executed: gtid_executed, or MariaDB's binlog and replica positions together.</summary>
    public string ExecutedGtidSet { get; init; } = "";

    /// <summary>MariaDB's gtid_binlog_state: the last logged transaction of each domain and server. Empty elsewhere.</summary>
    public string BinlogState { get; init; } = "";

    /// <summary>What its binary logs no longer hold.</summary>
    public string PurgedGtidSet { get; init; } = "";

    /// <summary>The scheduled events that a MySQL or MariaDB server had when it last was a primary; null for none.</summary>
    public IReadOnlyList<KnownEvent>? ScheduledEvents { get; init; }

    /// <summary>Pseudo-GTID entries are written in its cluster: DetectPseudoGTIDQuery says so, or we write them ourselves.</summary>
    public bool UsesPseudoGtid { get; init; }

    /// <summary>The channel on which it follows its cluster, or else its default channel; null if it has neither.</summary>
    public ReplicationStatus? Replication { get; init; }

    /// <summary>Further channels of a multi-source replica; shown, never touched.</summary>
    public IReadOnlyList<ReplicationStatus> OtherChannels { get; init; } = [];

    /// <summary>Addresses of the instances that it says replicate from it.</summary>
    public IReadOnlyList<InstanceKey> Replicas { get; init; } = [];

    /// <summary>Every client that it sends its log to; null when it did not report a complete list.</summary>
    public IReadOnlyList<ReplicationClient>? ReplicationClients { get; init; }

    /// <summary>PostgreSQL's logical replication slots; null if there are none.</summary>
    public IReadOnlyList<LogicalSlot>? LogicalSlots { get; init; }

    /// <summary>The slots of backup tools that retain WAL here; null for none.</summary>
    public IReadOnlyList<ToolSlot>? ToolSlots { get; init; }

    /// <summary>Semi-synchronous replication.</summary>
    public SemiSyncStatus SemiSync { get; init; } = new();

    /// <summary>Lag in seconds by ReplicationLagQuery, else by the server's own count; null when unknown.</summary>
    public long? LagSeconds { get; init; }

    /// <summary>Data centre.</summary>
    public string DataCenter { get; init; } = "";

    /// <summary>Region.</summary>
    public string Region { get; init; } = "";

    /// <summary>Physical environment.</summary>
    public string Environment { get; init; } = "";

    /// <summary>Alias of the instance (DetectInstanceAliasQuery).</summary>
    public string InstanceAlias { get; init; } = "";

    /// <summary>Alias of its cluster (DetectClusterAliasQuery).</summary>
    public string ClusterAlias { get; init; } = "";

    /// <summary>Domain of its cluster (DetectClusterDomainQuery).</summary>
    public string ClusterDomain { get; init; } = "";

    /// <summary>Promotion rule by DetectPromotionRuleQuery; null when the query is not set or says nothing.</summary>
    public PromotionRule? DetectedPromotionRule { get; init; }

    /// <summary>Whether credentials of replication can be read from the server, to give them to a demoted primary.</summary>
    public bool ReplicationCredentialsAvailable { get; init; }

    /// <summary>Name of the Group Replication group or the Galera cluster that it is a member of; empty for none.</summary>
    public string GroupName { get; init; } = "";

    /// <summary>Its state in the group (ONLINE, OFFLINE, ERROR, …).</summary>
    public string GroupMemberState { get; init; } = "";

    /// <summary>Its role in the group (PRIMARY, SECONDARY).</summary>
    public string GroupMemberRole { get; init; } = "";

    /// <summary>Members of the group.</summary>
    public IReadOnlyList<InstanceKey> GroupMembers { get; init; } = [];

    /// <summary>The other members of its cluster as its own tools list them, whether they replicate or not; empty where there is nothing of the kind.</summary>
    public IReadOnlyList<InstanceKey> OtherMembers { get; init; } = [];

    /// <summary>What its own tools say of it; null where there is nothing of the kind.</summary>
    public ServerCondition? Condition { get; init; }

    /// <summary>The other high-availability manager of which a PostgreSQL server shows signs; empty for none.</summary>
    public string OtherManager { get; init; } = "";

    /// <summary>Which transactions a PostgreSQL server has, by their numbers: a primary as it started, a standby as it is; null elsewhere, and where that cannot be told.</summary>
    public XidMark? XidMark { get; init; }

    /// <summary>Where the log of a PostgreSQL primary ended when it started, or later where that is not known any more; empty elsewhere.</summary>
    public BinlogCoordinates StartPosition { get; init; } = BinlogCoordinates.None;

    /// <summary>Settings of its own that can lose acknowledged rows or keep a failover from happening.</summary>
    public IReadOnlyList<SettingRisk> Risks { get; init; } = [];

    /// <summary>How long the probe took.</summary>
    public TimeSpan ProbeDuration { get; init; }

    /// <summary>The part of the version that decides about compatibility: the first two numbers, such as <c>8.4</c>, and of PostgreSQL the first.</summary>
    public string MajorVersion
    {
        get
        {
            var plain = Version.AsSpan();
            if (plain.IndexOf('-') is >= 0 and var dash)
            {
                plain = plain[..dash];
            }
            var first = plain.IndexOf('.');
            if (Flavor == ServerFlavor.PostgreSql)
            {
                plain = first >= 0 ? plain[..first] : plain;
            }
            else if (first >= 0 && plain[(first + 1)..].IndexOf('.') is >= 0 and var second)
            {
                plain = plain[..(first + 1 + second)];
            }
            return plain.Length == Version.Length ? Version : plain.ToString();
        }
    }

    /// <summary>A server that only relays binary logs.</summary>
    public bool IsBinlogServer => Flavor == ServerFlavor.MaxScale;

    /// <summary>It has channels other than the one on which it follows its cluster.</summary>
    public bool IsMultiSource => OtherChannels.Count > 0;

    /// <summary>The instance replicates from a source.</summary>
    public bool IsReplica => Replication is { } status && (status.Source.IsValid || status.IsDetached);

    /// <summary>
    /// The number by which a former primary goes while it fetches transactions of its own that it has lost, as servers leave out what carries their own. Of that number it is
    /// the server's own again.
    /// </summary>
    public static long StandInFor(long serverNumber) => serverNumber ^ 0x80000000;

    /// <summary>When the server started, by the manager's clock, because the server's may differ. It can be a second late.</summary>
    public DateTimeOffset FindStart() => SeenAt - TimeSpan.FromSeconds(UptimeSeconds);

    /// <summary>Whether the server was started after an earlier snapshot was taken.</summary>
    public bool HasRestartedSince(InstanceSnapshot earlier)
    {
        if (StartedAt is not null && earlier.StartedAt is not null)
        {
            return StartedAt != earlier.StartedAt;
        }

        // Uptime comes in whole seconds, so a start right after the earlier probe may seem to lie before it.
        if (UptimeSeconds < earlier.UptimeSeconds)
        {
            return FindStart() + TimeSpan.FromSeconds(2) > earlier.SeenAt;
        }

        // Every start begins a new binary log. This rules out a restart even if two managers' clocks disagree.
        var continuesLog =
            !BinlogPosition.IsEmpty
            && BinlogPosition.File == earlier.BinlogPosition.File
            && BinlogPosition.Position >= earlier.BinlogPosition.Position;

        // The uptime can be rounded up by a second. That cannot be confused with the earlier start if it was long enough ago.
        var rounding = TimeSpan.FromSeconds(earlier.UptimeSeconds >= 3 ? 1 : 0);
        return !continuesLog && FindStart() + rounding > earlier.SeenAt;
    }
}
