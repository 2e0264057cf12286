using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Slots;

namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>A replication slot: a row of <see cref="ProbeStatements.Slots"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsPhysical">It is for a standby, or a tool that fetches the log; else for a subscriber.</param>
/// <param name="IsActive">Somebody uses it now.</param>
/// <param name="KeepsMuch">It keeps more log than <c>max_wal_size</c>, which the server would keep anyway.</param>
/// <param name="From">From where on it keeps the log; 0 for nothing.</param>
/// <param name="Kept">How much that is, for people.</param>
internal sealed record SlotFacts(string Name, bool IsPhysical, bool IsActive, bool KeepsMuch, ulong From, string Kept)
{
    private bool IsUsable { get; init; }

    private bool IsFailover { get; init; }

    /// <summary>The marked slots of backup tools and their copies, if they retain WAL, sorted by name; null for none.</summary>
    public static IReadOnlyList<ToolSlot>? OfTools(IReadOnlyList<SlotFacts> slots)
    {
        var tools = slots
            .Where(slot =>
                slot.From > 0 && (IsCopy(slot) || slots.Any(mark => mark.Name == SlotNames.Kept + slot.Name))
            )
            .Select(slot => new ToolSlot(IsCopy(slot) ? slot.Name[SlotNames.Copy.Length..] : slot.Name, slot.From))
            .OrderBy(slot => slot.Name, StringComparer.Ordinal)
            .ToList();
        return tools.Count == 0 ? null : tools;

        static bool IsCopy(SlotFacts slot) => slot.Name.StartsWith(SlotNames.Copy, StringComparison.Ordinal);
    }

    /// <summary>The persistent, valid logical slots, sorted by name; null for none.</summary>
    public static IReadOnlyList<LogicalSlot>? Logical(IReadOnlyList<SlotFacts> slots, IReadOnlyList<Sender> senders)
    {
        var logical = slots
            .Where(slot => slot is { IsPhysical: false, IsUsable: true })
            .Select(slot => new LogicalSlot(
                slot.Name,
                senders.FirstOrDefault(sender => sender.Slot == slot.Name)?.Name ?? "",
                slot.IsFailover
            ))
            .OrderBy(slot => slot.Name, StringComparer.Ordinal)
            .ToList();
        return logical.Count > 0 ? logical : null;
    }

    /// <summary>Reads a row.</summary>
    public static SlotFacts Of(string?[] row) =>
        new(
            row[0] ?? "",
            row[1] == "physical",
            row[2] is "true" or "t",
            row[3] is "extended" or "unreserved",
            WalSet.PositionOf(row[4]),
            row[5] ?? ""
        )
        {
            IsUsable = row[6] == "true",
            IsFailover = row[7] == "true",
        };
}
