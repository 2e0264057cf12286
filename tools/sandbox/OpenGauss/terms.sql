-- What the agents' elections use of openGauss, for a stand-in that reads its settings through the program "translate".

-- PostgreSQL knows openGauss's settings only with a prefix.
CREATE VIEW opengauss.own_settings AS
SELECT name, coalesce(pg_catalog.current_setting('opengauss.' || name, true), fallback) AS setting
FROM (VALUES ('repl_auth_mode', 'default'), ('repl_uuid', ''), ('sync_config_strategy', 'all_node'),
  ('most_available_sync', 'off'), ('enable_stream_replication', 'on')) s (name, fallback);

CREATE FUNCTION opengauss.current_setting(wanted text) RETURNS text LANGUAGE sql AS $$
  SELECT coalesce((SELECT setting FROM opengauss.own_settings WHERE name = wanted), pg_catalog.current_setting(wanted)) $$;

CREATE OR REPLACE VIEW opengauss.pg_settings AS
SELECT name, setting FROM pg_catalog.pg_settings
UNION ALL
SELECT name, setting FROM opengauss.own_settings
UNION ALL
SELECT 'replconninfo' || row_number() OVER (ORDER BY p.name), format('localhost=%s localport=%s remotehost=%s remoteport=%s', n.host, n.ha_port, p.host, p.ha_port)
FROM opengauss.nodes n, opengauss.nodes p WHERE n.is_own AND NOT p.is_own;

CREATE FUNCTION opengauss.pg_reload_conf() RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L', regexp_replace(pg_catalog.current_setting('data_directory'), '^(.*)/([^/]+)/data$', '\1/og/translate \1/\2'));
  RETURN true;
END $$;

-- The term is in the WAL. A primary raises it to that of term_file, and reports none if it has started without recovery.
SELECT pg_replication_origin_create('opengauss_term');
SELECT pg_replication_origin_advance('opengauss_term', '0/1');

CREATE FUNCTION opengauss.term() RETURNS bigint LANGUAGE sql AS $$
  SELECT greatest((SELECT (remote_lsn - '0/0')::bigint FROM pg_replication_origin_status WHERE external_id = 'opengauss_term'),
    (SELECT get_byte(b, 0) + 256 * get_byte(b, 1) + 65536 * get_byte(b, 2) FROM pg_read_binary_file('term_file', 0, 4, true) b WHERE NOT pg_is_in_recovery())) $$;

CREATE OR REPLACE FUNCTION opengauss.pg_last_xlog_replay_location(OUT term text, OUT lsn text) LANGUAGE sql AS $$
  SELECT CASE WHEN pg_last_wal_replay_lsn() IS NULL THEN 0 ELSE opengauss.term() END::text, coalesce(pg_last_wal_replay_lsn(), '0/0')::text $$;

CREATE FUNCTION opengauss.gs_write_term_log() RETURNS boolean LANGUAGE sql AS $$
  SELECT pg_replication_origin_advance('opengauss_term', '0/0'::pg_lsn + opengauss.term())::text || txid_current() IS NOT NULL $$;

CREATE FUNCTION opengauss.pg_get_flush_lsn() RETURNS text LANGUAGE sql AS 'SELECT pg_current_wal_flush_lsn()::text';

CREATE VIEW opengauss.pg_stat_replication AS
SELECT s.pid, format('WalSender to Standby[%s]', s.application_name) AS application_name, n.host::inet AS client_addr, s.backend_start,
  s.flush_lsn AS receiver_flush_location
FROM pg_catalog.pg_stat_replication s JOIN opengauss.nodes n ON n.name = s.application_name WHERE s.state <> 'backup';

CREATE VIEW opengauss.pg_os_threads AS
SELECT pid AS lwpid, 'Wal Receiver'::text AS thread_name FROM pg_stat_activity WHERE backend_type = 'walreceiver';
