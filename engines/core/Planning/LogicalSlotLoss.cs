using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>The logical replication slots that a promotion would lose.</summary>
internal static class LogicalSlotLoss
{
    /// <summary>A warning for each slot of the primary that the standby lacks.</summary>
    public static IEnumerable<InstanceRisk> Risks(InstanceSnapshot primary, InstanceSnapshot standby) =>
        Missing(primary, standby)
            .Select(slot => new InstanceRisk(
                primary.Key,
                slot.IsFailover
                    ? new(
                        "logical slot",
                        slot.Name,
                        $"{Subscriber(slot)} loses its unread changes if {standby.Key} is promoted: the slot is not synchronized there.",
                        "sync_replication_slots=on, hot_standby_feedback=on and a primary_slot_name"
                    )
                    : new(
                        "logical slot",
                        slot.Name,
                        $"{Subscriber(slot)} loses its slot and its unread changes when another server is promoted.",
                        "a failover slot (PostgreSQL 17 and later)"
                    )
            ));

    /// <summary>A switchover can wait for a slot that is meant to survive it. A failover cannot.</summary>
    public static IEnumerable<PlanBlocker> Blockers(
        RecoveryKind kind,
        InstanceSnapshot primary,
        InstanceSnapshot candidate
    ) =>
        Missing(primary, candidate)
            .Where(slot => slot.IsFailover && kind == RecoveryKind.PlannedTakeover)
            .Select(slot => new PlanBlocker(
                BlockerCode.SlotNotSynchronized,
                $"The failover slot '{slot.Name}' is not synchronized to {candidate.Key} and would be lost. Check sync_replication_slots, hot_standby_feedback and primary_slot_name there and let the subscriber catch up, or drop the slot."
            ));

    static IEnumerable<LogicalSlot> Missing(InstanceSnapshot primary, InstanceSnapshot standby) =>
        (primary.LogicalSlots ?? []).Where(slot =>
            !(standby.LogicalSlots ?? []).Any(copy => copy.Name == slot.Name && copy.IsFailover == slot.IsFailover)
        );

    static string Subscriber(LogicalSlot slot) =>
        slot.Subscriber.Length > 0 ? $"The subscriber '{slot.Subscriber}'" : $"The subscriber of '{slot.Name}'";
}
