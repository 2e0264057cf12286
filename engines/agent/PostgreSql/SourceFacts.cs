using System.Globalization;
using Ham4Db.Agent.Parsing;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>What a rejoin needs to know about the server that it will follow.</summary>
internal sealed record SourceFacts(
    string SystemIdentifier,
    uint? Timeline,
    string? History,
    string? OldestSegment,
    ulong SegmentSize,
    string ConnInfo,
    bool UsesSlots,
    bool CommitsWait,
    string[] ActiveSlots,
    Dictionary<string, string>? Tablespaces,
    string[]? AwaitedSlots = null
)
{
    public const string Sql = """
        WITH wal AS MATERIALIZED (SELECT name FROM pg_ls_waldir())
        SELECT json_build_object(
          'system_identifier', (SELECT system_identifier::text FROM pg_control_system()),
          'timeline', CASE WHEN NOT pg_is_in_recovery() THEN ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int END,
          'history', CASE WHEN NOT pg_is_in_recovery() THEN (SELECT pg_read_file('pg_wal/' || name) FROM wal
            WHERE name = substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) || '.history') END,
          'oldest_segment', (SELECT min(substr(name, 9) COLLATE "C") FROM wal WHERE name ~ '^[0-9A-F]{24}$'),
          'segment_size', pg_size_bytes(current_setting('wal_segment_size')),
          'conn_info', current_setting('primary_conninfo'),
          'uses_slots', current_setting('primary_slot_name') <> '',
          'commits_wait', current_setting('synchronous_standby_names') <> ''
            AND (SELECT count(*) FROM pg_stat_replication WHERE sync_state <> 'async')
              < coalesce(substring(current_setting('synchronous_standby_names') FROM '([0-9]+) *[(]')::int, 1),
          'active_slots', ARRAY(SELECT slot_name FROM pg_replication_slots WHERE active),
          'awaited_slots', ARRAY(SELECT slot_name FROM pg_replication_slots
            WHERE slot_type = 'physical' AND NOT active AND restart_lsn IS NOT NULL AND NOT starts_with(slot_name, 'ham4db_')
              AND slot_name NOT IN (SELECT substr(slot_name, 13) FROM pg_replication_slots WHERE slot_name ~ '^ham4db_(kept|copy)_')),
          'tablespaces', (SELECT json_object_agg(oid, pg_tablespace_location(oid)) FROM pg_tablespace))
        """;

    /// <summary>Where the source left the timeline of a server; null if that timeline is not in its history.</summary>
    public ulong? ForkFrom(ControlFile? control)
    {
        if (control is null || control.SystemIdentifier.ToString(CultureInfo.InvariantCulture) != SystemIdentifier)
        {
            return null;
        }

        var timeline = control.Timeline.ToString(CultureInfo.InvariantCulture);
        var entries = (History ?? "").Split('\n').Select(line => line.Split('\t'));
        return entries.FirstOrDefault(entry => entry[0] == timeline) is [_, var position, ..]
            ? WalPosition.Parse(position)
            : null;
    }

    /// <summary>Whether the source has removed the WAL segment that contains a position.</summary>
    public bool HasRemoved(ulong position) =>
        string.CompareOrdinal($"{position >> 32:X8}{(position & uint.MaxValue) / SegmentSize:X8}", OldestSegment) < 0;
}
