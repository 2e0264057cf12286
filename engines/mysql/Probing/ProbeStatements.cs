using Ham4Db.Engines.MySql.Dialects;

namespace Ham4Db.Engines.MySql.Probing;

/// <summary>The statements of a probe's first round trip.</summary>
internal static class ProbeStatements
{
    /// <summary>Variables that keep applications from writing, and do not affect the manager.</summary>
    public static readonly string[] WriteBarriers = ["offline_mode", "transaction_read_only", "tx_read_only"];

    /// <summary>Variables that a server has or not depending on plugins and builds; naming a missing one fails the statement.</summary>
    public static readonly string[] OptionalVariables =
    [
        "rpl_semi_sync_master_enabled",
        "rpl_semi_sync_slave_enabled",
        "rpl_semi_sync_master_timeout",
        "rpl_semi_sync_master_wait_for_slave_count",
        "rpl_semi_sync_master_wait_point",
        "rpl_semi_sync_source_enabled",
        "rpl_semi_sync_replica_enabled",
        "rpl_semi_sync_source_timeout",
        "rpl_semi_sync_source_wait_for_replica_count",
        "rpl_semi_sync_source_wait_point",
        "rpl_semi_sync_source_wait_no_replica",
        "rpl_semi_sync_master_wait_no_slave",
        "server_uid",
        "datadir",
        "require_secure_transport",
        .. WriteBarriers,
        "wsrep_on",
        "wsrep_cluster_name",
        "group_replication_group_name",
    ];

    private static readonly string[] StatusVariables =
    [
        "Rpl_semi_sync_master_status",
        "Rpl_semi_sync_slave_status",
        "Rpl_semi_sync_master_clients",
        "Rpl_semi_sync_source_status",
        "Rpl_semi_sync_replica_status",
        "Rpl_semi_sync_source_clients",
        "Rpl_semi_sync_master_wait_sessions",
        "Rpl_semi_sync_master_yes_tx",
        "Rpl_semi_sync_source_wait_sessions",
        "Rpl_semi_sync_source_yes_tx",
        "Rpl_status",
        "wsrep_local_state_comment",
        "wsrep_incoming_addresses",
        "wsrep_cluster_state_uuid",
        "Uptime",
    ];

    /// <summary>Lists which optional variables exist, with their values, and the settings that are looked at for risks.</summary>
    public static readonly string Learn =
        $"SHOW GLOBAL VARIABLES WHERE Variable_name IN ({QuotedList(OptionalVariables.Concat(SettingRules.Variables))})";

    /// <summary>Lists the state of semi-synchronous replication and of a Galera member.</summary>
    public static readonly string Status = $"SHOW GLOBAL STATUS WHERE Variable_name IN ({QuotedList(StatusVariables)})";

    /// <summary>Finds the oldest binary log's list of earlier transactions, which follows what describes the file and its encryption.</summary>
    public const string OldestBinlogEvents = "SHOW BINLOG EVENTS LIMIT 4";

    /// <summary>Says whether the server's record of replication credentials holds any.</summary>
    public const string CredentialsReadable = "SELECT 1 FROM mysql.slave_master_info WHERE User_name <> '' LIMIT 1";

    /// <summary>Lists the members of a replication group.</summary>
    public const string GroupMembers =
        "SELECT MEMBER_ID, MEMBER_HOST, MEMBER_PORT, MEMBER_STATE, MEMBER_ROLE FROM performance_schema.replication_group_members";

    /// <summary>Lists the connections on which binary logs are sent.</summary>
    public const string DumpConnections =
        "SELECT HOST FROM information_schema.PROCESSLIST WHERE COMMAND IN ('Binlog Dump', 'Binlog Dump GTID')";

    /// <summary>
    /// The statements for <see cref="Status"/>. Without LIKE, MariaDB also counts its grants, and so waits behind an
    /// account statement whose commit is not acknowledged.
    /// </summary>
    public static string[] StatusOf(MySqlDialect dialect, bool mayHaveGalera)
    {
        string[] patterns = mayHaveGalera ? ["Rpl_s%", "Uptime", "wsrep%"] : ["Rpl_s%", "Uptime"];
        return dialect.IsMariaDb ? [.. patterns.Select(pattern => $"SHOW GLOBAL STATUS LIKE '{pattern}'")] : [Status];
    }

    /// <summary>One row of variables that are sure to exist: those of the dialect and those that were learned.</summary>
    public static string Variables(MySqlDialect dialect, IReadOnlyList<string> learned) =>
        "SELECT "
        + string.Join(", ", [.. SureVariables(dialect).Concat(learned).Select(name => $"@@global.{name} AS {name}")]);

    private static IEnumerable<string> SureVariables(MySqlDialect dialect) =>
        [
            "hostname",
            "report_host",
            "server_id",
            "version",
            "version_comment",
            "read_only",
            "log_bin",
            dialect.LogReplicaUpdates,
            "binlog_format",
            "binlog_row_image",
            .. dialect.IsMariaDb
                ? (string[])["gtid_binlog_pos", "gtid_slave_pos", "gtid_binlog_state"]
                : ["server_uuid", "gtid_mode", "gtid_executed", "gtid_purged"],
            .. dialect.HasSuperReadOnly ? (string[])["super_read_only"] : [],
        ];

    private static string QuotedList(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"'{name}'"));
}
