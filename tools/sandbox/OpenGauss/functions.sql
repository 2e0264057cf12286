-- openGauss's functions in the stand-in, from PostgreSQL's. Its account finds them before those of the same name.
CREATE ROLE omm SUPERUSER LOGIN;
CREATE SCHEMA opengauss AUTHORIZATION omm;
ALTER ROLE omm SET search_path = opengauss, pg_catalog, public;

-- A function of a row can be used like its column.
CREATE FUNCTION opengauss.rolsystemadmin(pg_roles) RETURNS boolean LANGUAGE sql AS 'SELECT $1.rolsuper';
CREATE FUNCTION opengauss.pg_last_xlog_receive_location() RETURNS text LANGUAGE sql AS $$
  SELECT pg_last_wal_receive_lsn()::text FROM pg_stat_wal_receiver WHERE status = 'streaming' $$;
CREATE FUNCTION opengauss.pg_last_xlog_replay_location(OUT term text, OUT lsn text) LANGUAGE sql AS $$
  SELECT (pg_last_wal_replay_lsn() IS NOT NULL)::int::text, coalesce(pg_last_wal_replay_lsn(), '0/0')::text $$;
CREATE FUNCTION opengauss.pg_current_xlog_location() RETURNS text LANGUAGE sql AS 'SELECT pg_current_wal_flush_lsn()::text';
CREATE FUNCTION opengauss.gs_get_recv_locations(OUT received_lsn text, OUT write_lsn text, OUT flush_lsn text, OUT replay_lsn text) RETURNS SETOF record LANGUAGE sql AS $$
  SELECT lsn, lsn, lsn, pg_last_wal_replay_lsn()::text FROM (SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())::text AS lsn) r WHERE pg_is_in_recovery() $$;

-- Each node's folder, beside this one's, has a file that says what it is; of a key that comes twice the last counts.
CREATE VIEW opengauss.nodes AS
SELECT substring(env, '^name=(\S+)') AS name, substring(env, '\nhost=(\S+)') AS host, substring(env, '\nport=(\d+)') AS port, substring(env, '.*\ncascade=(\d)') = '1' AS cascade,
  substring(env, '\nha_port=(\d+)') AS ha_port, substring(env, '.*\nheld=(\d)') = '1' AS is_held,
  folder = own AS is_own, pg_read_file(folder || '/inject', 0, 1000, true) AS injected
FROM (SELECT regexp_replace(pg_catalog.current_setting('data_directory'), '/[^/]+$', '') AS own) o,
  LATERAL (SELECT regexp_replace(own, '[^/]+$', '') || i AS folder FROM generate_series(1, 9) i) f,
  LATERAL (SELECT pg_read_file(folder || '/node.env', 0, 10000, true) AS env) e
WHERE env IS NOT NULL;

CREATE FUNCTION opengauss.role_of(is_cascade boolean) RETURNS text LANGUAGE sql AS $$
  SELECT CASE WHEN NOT pg_is_in_recovery() THEN 'Primary' WHEN is_cascade THEN 'Cascade Standby' ELSE 'Standby' END $$;

-- openGauss says at once that its log has parted from its source's; PostgreSQL only logs it.
CREATE FUNCTION opengauss.has_parted() RETURNS boolean LANGUAGE sql AS $$
  SELECT starts[cardinality(starts)] LIKE '%forked off current database system timeline%'
  FROM string_to_array(pg_read_file(regexp_replace(pg_catalog.current_setting('data_directory'), '[^/]+$', 'log')), 'starting PostgreSQL') starts $$;

CREATE FUNCTION opengauss.pg_stat_get_stream_replications(OUT local_role text, OUT static_connections integer, OUT db_state text, OUT detail_information text) RETURNS SETOF record LANGUAGE sql AS $$
  SELECT CASE WHEN n.is_held THEN 'Primary' ELSE opengauss.role_of(n.cascade) END, (SELECT count(*)::int - 1 FROM opengauss.nodes),
    CASE WHEN n.injected IS NOT NULL THEN split_part(n.injected, '|', 1) WHEN NOT pg_is_in_recovery() OR r.status = 'streaming' THEN 'Normal' ELSE 'Need repair' END,
    CASE WHEN n.injected IS NOT NULL THEN split_part(rtrim(n.injected, E'\n'), '|', 2) WHEN NOT pg_is_in_recovery() OR r.status = 'streaming' THEN 'Normal'
      WHEN opengauss.has_parted() THEN 'WAL segment removed' WHEN r.pid IS NULL THEN 'Disconnected' ELSE 'Connecting...' END
  FROM opengauss.nodes n LEFT JOIN pg_stat_wal_receiver r ON true WHERE n.is_own $$;

CREATE FUNCTION opengauss.pg_stat_get_wal_senders(OUT pid bigint, OUT sender_pid integer, OUT local_role text, OUT peer_role text, OUT peer_state text, OUT state text,
  OUT catchup_start timestamptz, OUT catchup_end timestamptz,
  OUT sender_sent_location pg_lsn, OUT sender_write_location pg_lsn, OUT sender_flush_location pg_lsn, OUT sender_replay_location pg_lsn,
  OUT receiver_received_location pg_lsn, OUT receiver_write_location pg_lsn, OUT receiver_flush_location pg_lsn, OUT receiver_replay_location pg_lsn,
  OUT sync_percent text, OUT sync_state text, OUT sync_priority integer, OUT sync_most_available text, OUT channel text) RETURNS SETOF record LANGUAGE sql AS $$
  SELECT s.pid::bigint, s.pid, opengauss.role_of(n.cascade), CASE WHEN p.cascade THEN 'Cascade Standby' ELSE 'Standby' END, 'Normal', initcap(s.state), s.backend_start, s.backend_start,
    s.sent_lsn, s.sent_lsn, s.sent_lsn, s.sent_lsn, s.write_lsn, s.write_lsn, s.flush_lsn, s.replay_lsn,
    '100%', initcap(s.sync_state), s.sync_priority, 'Off', n.host || ':' || n.port || '-->' || p.host || ':' || s.client_port
  FROM pg_catalog.pg_stat_replication s LEFT JOIN opengauss.nodes p ON p.name = s.application_name, opengauss.nodes n WHERE s.state <> 'backup' AND n.is_own ORDER BY s.pid $$;

CREATE FUNCTION opengauss.pg_stat_get_wal_receiver(OUT receiver_pid integer, OUT local_role text, OUT peer_role text, OUT peer_state text, OUT state text,
  OUT sender_sent_location pg_lsn, OUT sender_write_location pg_lsn, OUT sender_flush_location pg_lsn, OUT sender_replay_location pg_lsn,
  OUT receiver_received_location pg_lsn, OUT receiver_write_location pg_lsn, OUT receiver_flush_location pg_lsn, OUT receiver_replay_location pg_lsn,
  OUT sync_percent text, OUT channel text) RETURNS SETOF record LANGUAGE sql AS $$
  SELECT r.pid, opengauss.role_of(n.cascade), CASE WHEN n.cascade THEN 'Standby' ELSE 'Primary' END, 'Normal', 'Normal',
    r.latest_end_lsn, r.latest_end_lsn, r.latest_end_lsn, r.latest_end_lsn, r.written_lsn, r.written_lsn, r.flushed_lsn, pg_last_wal_replay_lsn(),
    '100%', n.host || ':' || (40000 + r.pid % 20000) || '<--' || r.sender_host || ':' || r.sender_port
  FROM pg_stat_wal_receiver r, opengauss.nodes n WHERE r.status = 'streaming' AND n.is_own $$;

CREATE VIEW opengauss.pg_settings AS
SELECT name, setting FROM pg_catalog.pg_settings
UNION ALL
SELECT 'replconninfo' || row_number() OVER (ORDER BY p.name), format('localhost=%s localport=%s remotehost=%s remoteport=%s', n.host, n.port, p.host, p.port)
FROM opengauss.nodes n, opengauss.nodes p WHERE n.is_own AND NOT p.is_own;

-- The connection lock is a file in the data directory, so it outlasts a restart, a promotion and a demotion.
-- prohibit_connection is refused while the standby streams, and for some seconds after that: here for one, or as many as 'lock-delay' says.
CREATE FUNCTION opengauss.disable_conn(mode text, host text, port integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  folder text := regexp_replace(pg_catalog.current_setting('data_directory'), '/[^/]+$', '');
  asked text := folder || '/data/disable_conn_asked';
  delay interval := coalesce(pg_read_file(folder || '/lock-delay', 0, 100, true), '1')::float * interval '1 s';
BEGIN
  IF mode NOT IN ('polling_connection', 'specify_connection', 'prohibit_connection') THEN
    RAISE 'Connection mode should be polling_connection or specify_connection or prohibit_connection';
  END IF;
  IF mode = 'specify_connection' AND host !~ '^[0-9a-f.:]+$' THEN
    RAISE 'host is invalid';
  END IF;
  IF mode = 'prohibit_connection' THEN
    IF pg_read_file(asked, 0, 100, true) IS NULL THEN
      EXECUTE format('COPY (SELECT clock_timestamp()) TO %L', asked);
    END IF;
    IF clock_timestamp() < pg_read_file(asked)::timestamptz + delay OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming') THEN
      RAISE 'could not add lock when DN is not redo all xlog, redo done flag is false';
    END IF;
  END IF;
  EXECUTE format('COPY (SELECT %L) TO %L', CASE WHEN mode = 'specify_connection' THEN concat_ws(' ', mode, host, port) ELSE mode END, folder || '/data/disable_conn_file');
  EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L', format('rm -f %s; %s/og/seek %s', asked, regexp_replace(folder, '/[^/]+$', ''), folder));
END $$;

-- After a restart openGauss reads the file only when its receiver has reached a primary, and reports no lock until then.
CREATE FUNCTION opengauss.read_disable_conn_file(OUT disconn_mode text, OUT disconn_host text, OUT disconn_port text) LANGUAGE sql AS $$
  SELECT coalesce(words[1], 'polling_connection'), coalesce(words[2], ''), coalesce(words[3], '0')
  FROM (SELECT CASE WHEN (pg_stat_file('disable_conn_file', true)).modification >= date_trunc('second', pg_postmaster_start_time())
      OR EXISTS (SELECT FROM generate_series(1, 9) i
        WHERE pg_read_file(top || i || '/data/postmaster.pid', 0, 1, true) IS NOT NULL AND pg_read_file(top || i || '/data/standby.signal', 0, 1, true) IS NULL)
    THEN string_to_array(rtrim(pg_read_file('disable_conn_file', 0, 200, true), E'\n'), ' ') END AS words
    FROM regexp_replace(pg_catalog.current_setting('data_directory'), '[^/]+/[^/]+$', '') top) f $$;
