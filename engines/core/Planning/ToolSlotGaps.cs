using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>A standby that was built while a backup tool lagged has never had the WAL that the tool needs next.</summary>
internal static class ToolSlotGaps
{
    // WAL is retained in whole segments, which have this size by default.
    private const ulong Segment = 16 << 20;

    /// <summary>A warning for each slot of the primary whose copy on the standby begins too late.</summary>
    public static IEnumerable<InstanceRisk> Risks(InstanceSnapshot primary, InstanceSnapshot standby) =>
        (primary.ToolSlots ?? [])
            .Where(slot => (standby.ToolSlots ?? []).Any(copy => BeginsAfter(copy, slot)))
            .Select(slot => new InstanceRisk(
                primary.Key,
                new(
                    "physical slot",
                    slot.Name,
                    $"The client of the slot '{slot.Name}' finds a gap if {standby.Key} is promoted: that standby lacks the WAL that the client needs next.",
                    "another successor until the client has caught up"
                )
            ));

    private static bool BeginsAfter(ToolSlot copy, ToolSlot slot) =>
        copy.Name == slot.Name && copy.From / Segment > slot.From / Segment;
}
