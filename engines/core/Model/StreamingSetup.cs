namespace Ham4Db.Core.Model;

/// <summary>What a PostgreSQL server needs as a standby, and what it can offer as a source.</summary>
/// <param name="SlotName">Its <c>primary_slot_name</c>.</param>
/// <param name="HasDelay">Whether <c>recovery_min_apply_delay</c> is set, even on a primary.</param>
/// <param name="UsesQuorum">Whether <c>synchronous_standby_names</c> begins with ANY.</param>
/// <param name="FreeSenders">The number of WAL senders that it can still start.</param>
/// <param name="FreeSlots">The number of slots that it can still create.</param>
/// <param name="IdleSlots">Its physical slots that are not in use.</param>
/// <param name="TakenSlots">Its other slots.</param>
public sealed record StreamingSetup(
    string SlotName,
    bool HasDelay,
    bool UsesQuorum,
    int FreeSenders,
    int FreeSlots,
    IReadOnlyList<string> IdleSlots,
    IReadOnlyList<string> TakenSlots
);
