using System.Globalization;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.PostgreSql.Slots;

/// <summary>A server with its physical slots.</summary>
/// <param name="Key">The server.</param>
/// <param name="System">Its system identifier.</param>
/// <param name="IsStandby">It is in recovery.</param>
/// <param name="Position">The end of its WAL.</param>
/// <param name="OwnSlot">Its primary_slot_name.</param>
/// <param name="IsBounded">max_slot_wal_keep_size limits its slots.</param>
/// <param name="FreeSlots">How many more slots it can have.</param>
/// <param name="Slots">Its persistent physical slots, by name.</param>
internal sealed record SlotHolder(
    InstanceKey Key,
    string System,
    bool IsStandby,
    ulong Position,
    string OwnSlot,
    bool IsBounded,
    int FreeSlots,
    IReadOnlyDictionary<string, HeldSlot> Slots
)
{
    private const string Server = """
        SELECT (SELECT system_identifier::text FROM pg_control_system()), pg_is_in_recovery()::text,
            CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) ELSE pg_current_wal_flush_lsn() END::text,
            current_setting('primary_slot_name'), current_setting('max_slot_wal_keep_size'),
            (current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots))::text
        """;

    // A tool reports what it has written, and only a standby what it has replayed. The slot of pg_basebackup is for a standby.
    private const string PhysicalSlots = """
        SELECT slot_name, restart_lsn::text, wal_status, active::text,
            (write_lsn IS NOT NULL AND replay_lsn IS NULL AND application_name <> 'pg_basebackup')::text, (replay_lsn IS NOT NULL)::text
        FROM pg_replication_slots LEFT JOIN pg_stat_replication ON pid = active_pid WHERE slot_type = 'physical' AND NOT temporary
        """;

    /// <summary>The questions whose answers <see cref="Of"/> reads.</summary>
    public static IReadOnlyList<string> Questions { get; } = [Server, PhysicalSlots];

    public static SlotHolder Of(InstanceKey key, IReadOnlyList<IReadOnlyList<string?[]>> answers)
    {
        var server = answers[0][0];
        var slots = answers[1]
            .ToDictionary(
                row => row[0]!,
                row => new HeldSlot(
                    WalSet.PositionOf(row[1]),
                    IsLost: row[2] == "lost",
                    IsActive: row[3] == "true",
                    FeedsTool: row[4] == "true",
                    FeedsStandby: row[5] == "true"
                )
            );
        return new(
            key,
            server[0]!,
            IsStandby: server[1] == "true",
            WalSet.PositionOf(server[2]),
            OwnSlot: server[3]!,
            IsBounded: server[4] != "-1",
            int.Parse(server[5]!, CultureInfo.InvariantCulture),
            slots
        );
    }

    /// <summary>The names that follow a prefix.</summary>
    public IEnumerable<string> NamesAfter(string prefix) =>
        Slots
            .Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            .Select(name => name[prefix.Length..]);
}

/// <summary>A physical slot.</summary>
/// <param name="From">From where it retains WAL; 0 if it retains none.</param>
/// <param name="IsLost">It has exceeded max_slot_wal_keep_size.</param>
/// <param name="IsActive">A session uses it.</param>
/// <param name="FeedsTool">A program such as pg_receivewal streams through it.</param>
/// <param name="FeedsStandby">A standby streams through it.</param>
internal sealed record HeldSlot(ulong From, bool IsLost, bool IsActive, bool FeedsTool, bool FeedsStandby);
