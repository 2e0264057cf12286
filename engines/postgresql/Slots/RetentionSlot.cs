using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Probing;

namespace Ham4Db.Engines.PostgreSql.Slots;

/// <summary>
/// The slot with which a new primary retains WAL for its predecessor. Nothing streams through it. It is dropped when the
/// predecessor has rejoined, or when it retains more than <c>max_wal_size</c>.
/// </summary>
internal static class RetentionSlot
{
    private const string Prefix = "ham4db_rejoin_";
    private const string DropIdle =
        "SELECT slot_name, pg_drop_replication_slot(slot_name)::text FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT active";

    /// <summary>Drops the slots that are over the limit, and returns their names.</summary>
    public const string DropOvergrown =
        $"{DropIdle} AND starts_with(slot_name, '{Prefix}') AND wal_status <> 'reserved'";

    /// <summary>Whether a slot is over the limit, or has lost its WAL to <c>max_slot_wal_keep_size</c>.</summary>
    public static bool IsOvergrown(SlotFacts slot) =>
        slot.Name.StartsWith(Prefix, StringComparison.Ordinal) && (slot.KeepsMuch || slot.From == 0);

    /// <summary>Creates the slot, unless that would leave fewer than <paramref name="spare"/> free slots.</summary>
    public static string Create(InstanceKey predecessor, int spare) =>
        $"""
            SELECT pg_create_physical_replication_slot('{Name(predecessor)}', true)::text
            WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '{Name(predecessor)}')
              AND (SELECT count(*) FROM pg_replication_slots) + {spare} < current_setting('max_replication_slots')::int
            """;

    /// <summary>Drops the slot if it exists.</summary>
    public static string Drop(InstanceKey predecessor) => $"{DropIdle} AND slot_name = '{Name(predecessor)}'";

    private static string Name(InstanceKey key) => Prefix + SlotNames.Digest(key);
}
