using Ham4Db.Engines.PostgreSql.Connections;

namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>The questions of a probe. All answers are text; the columns' order is that of <see cref="ServerFacts"/>.</summary>
internal static class ProbeStatements
{
    /// <summary>Everything about the server itself. A standby's own position and a primary's are read by functions that fail on the other. pg_settings would list all settings for each.</summary>
    public const string Server = $"""
        SELECT current_setting('server_version'), version(), (SELECT system_identifier::text FROM pg_control_system()),
          pg_is_in_recovery()::text, current_setting('default_transaction_read_only'),
          to_char(pg_postmaster_start_time() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
          floor(extract(epoch FROM clock_timestamp() - pg_postmaster_start_time()))::bigint::text,
          CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_flush_lsn()::text END,
          CASE WHEN NOT pg_is_in_recovery() THEN substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) END,
          CASE WHEN pg_is_in_recovery() THEN pg_last_wal_receive_lsn()::text END,
          CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()::text END,
          CASE WHEN pg_is_in_recovery() THEN floor(extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()))::bigint::text END,
          CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused()::text END,
          current_setting('primary_conninfo'), current_setting('primary_slot_name'),
          (extract(epoch FROM current_setting('recovery_min_apply_delay')::interval) * 1000)::bigint::text,
          current_setting('synchronous_standby_names'), current_setting('synchronous_commit'),
          current_setting('cluster_name'), pg_size_bytes(current_setting('wal_segment_size'))::text,
          current_setting('restore_command'),
          CASE WHEN pg_is_in_recovery() THEN pg_snapshot_xmax(pg_current_snapshot())::text END,
          CASE WHEN pg_is_in_recovery() THEN to_char(pg_last_xact_replay_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') END,
          next_xid, redo_lsn::text, timeline_id::text,
          EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) setting
            WHERE setting ~* '^synchronous_commit=(off|local|false|no|0)$')::text,
          (SELECT sender_host FROM pg_stat_wal_receiver), (SELECT sender_port::text FROM pg_stat_wal_receiver),
          (SELECT status FROM pg_stat_wal_receiver),
          CASE WHEN pg_is_in_recovery() THEN (SELECT wait_event_type || ':' || wait_event FROM pg_stat_activity WHERE backend_type = 'startup') END,
          CASE WHEN NOT pg_is_in_recovery() THEN NULL WHEN pg_is_wal_replay_paused() THEN
            (SELECT string_agg(name || ' = ' || current_setting(name), ', ')
            FROM pg_control_recovery(), {StandbyLimits} name
            WHERE min_recovery_end_lsn > pg_last_wal_replay_lsn()) END,
          (SELECT min(backend_xid::text::bigint)::text FROM pg_stat_activity WHERE wait_event = 'SyncRep'),
          (SELECT string_agg(name || '=' || current_setting(name), ',') FROM {StandbyLimits} name),
          current_setting('recovery_target_timeline'), current_setting('allow_alter_system', true),
          CASE WHEN pg_has_role('pg_read_all_settings', 'USAGE') THEN current_setting('data_directory') END
        FROM pg_control_checkpoint()
        """;

    /// <summary>
    /// The receiver of a standby; no row where none runs, and no status while it connects. A status that the account may
    /// not see counts as streaming: a missing privilege must not make the standby a witness of its source's failure.
    /// </summary>
    public const string Receiver = """
        SELECT CASE WHEN pg_has_role('pg_read_all_stats', 'USAGE') THEN status ELSE 'streaming' END, received_tli::text, flushed_lsn::text, pid::text
        FROM pg_stat_wal_receiver
        """;

    /// <summary>
    /// Who receives from this server. Only a standby tells what it has replayed: subscribers do too and are known by their logical slots, and
    /// pg_receivewal, pg_basebackup and their like do not. Who does not tell what is on disk acknowledges nothing.
    /// </summary>
    public const string Senders = """
        SELECT application_name, host(client_addr), state, CASE WHEN flush_lsn IS NOT NULL THEN sync_state END, (replay_lsn IS NOT NULL AND state <> 'backup' AND slot_type IS DISTINCT FROM 'logical')::text, slot_name, slot_type, sent_lsn::text
        FROM pg_stat_replication LEFT JOIN pg_replication_slots ON active_pid = pid
        """;

    /// <summary>Settings that <see cref="SettingRisks"/> looks at, by name; null for one that the version does not have.</summary>
    public const string Settings = """
        SELECT name, current_setting(name, true) FROM unnest('{fsync,full_page_writes,synchronous_commit,synchronous_standby_names,wal_log_hints,data_checksums,wal_keep_size,
          archive_mode,max_wal_senders,max_replication_slots,max_slot_wal_keep_size,allow_alter_system,default_transaction_read_only,recovery_target_timeline}'::text[]) name
        UNION ALL
        SELECT 'archiver', 'failing' FROM pg_stat_archiver
        WHERE last_failed_time > greatest(last_archived_time, pg_postmaster_start_time())
        """;

    /// <summary>Accounts and databases whose own setting outdoes the server's, so that they write on one that was made read-only.</summary>
    public const string Writers = """
        SELECT coalesce(rolname, datname, 'everybody') FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase
        WHERE 'default_transaction_read_only=off' = ANY (setconfig)
        """;

    /// <summary>The slots of the server, with how much log they keep.</summary>
    public const string Slots = """
        SELECT slot_name, slot_type, active::text, wal_status, restart_lsn::text,
          pg_size_pretty(pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, restart_lsn)),
          (NOT temporary AND wal_status <> 'lost' AND to_jsonb(slot) ->> 'invalidation_reason' IS NULL)::text,
          to_jsonb(slot) ->> CASE WHEN pg_is_in_recovery() THEN 'synced' ELSE 'failover' END
        FROM pg_replication_slots slot
        """;

    /// <summary>
    /// The other manager that is connected to the server or has set it up; null for none. Any client can choose its
    /// application_name, so only privileged accounts count. Patroni passes cluster_name on the command line, which
    /// identifies its server while Patroni itself restarts. A session named repmgr may be a single command, and the
    /// daemon cannot run without its library.
    /// </summary>
    public const string OtherManager = """
        WITH client AS (SELECT application_name FROM pg_stat_activity JOIN pg_roles r ON r.oid = usesysid
          WHERE datid IS NOT NULL AND (rolsuper OR rolreplication))
        SELECT CASE
          WHEN EXISTS (SELECT FROM client WHERE application_name IN ('Patroni', 'Patroni heartbeat', 'Patroni restapi')) THEN 'Patroni'
          WHEN EXISTS (SELECT FROM client WHERE application_name = 'repmgrd')
            OR current_setting('shared_preload_libraries') ~ '\mrepmgr\M' THEN 'repmgr'
          WHEN starts_with(current_setting('primary_slot_name'), 'pgautofailover_standby')
            OR EXISTS (SELECT FROM pg_replication_slots WHERE starts_with(slot_name, 'pgautofailover_standby')) THEN 'pg_auto_failover'
          WHEN current_setting('cluster_name') = '' THEN NULL
          WHEN (SELECT bool_or(name = 'cluster_name' AND source = 'command line') AND bool_or(sourcefile LIKE '%/postgresql.base.conf') FROM pg_settings) THEN 'Patroni'
        END
        """;

    /// <summary>The settings on the server's command line, which overrides ALTER SYSTEM.</summary>
    public const string CommandLine = "SELECT name FROM pg_settings WHERE source = 'command line'";

    /// <summary>The newest segment of each timeline that the server holds.</summary>
    public const string Segments =
        "SELECT substr(name, 1, 8), max(substr(name, 9)) FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$' GROUP BY 1";

    private const string StandbyLimits =
        "unnest('{max_connections,max_worker_processes,max_wal_senders,max_prepared_transactions,max_locks_per_transaction}'::text[])";

    /// <summary>Where the timelines before one were left.</summary>
    public static string History(uint timeline) =>
        $"SELECT pg_read_file({SqlText.Literal($"pg_wal/{timeline:X8}.history")})";
}
