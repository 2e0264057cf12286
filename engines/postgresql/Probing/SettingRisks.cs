using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Slots;

namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>Settings that can lose acknowledged rows, keep a failover from happening or fill the disk: few, and each of them true.</summary>
/// <param name="settings">The settings by name; null for one that the version does not have.</param>
/// <param name="senders">Who receives from the server.</param>
/// <param name="slots">Its replication slots.</param>
/// <param name="writers">Accounts and databases that a read-only server does not keep from writing.</param>
/// <param name="commandLine">The names of the settings on its command line.</param>
internal sealed class SettingRisks(
    IReadOnlyDictionary<string, string?> settings,
    IReadOnlyList<Sender> senders,
    IReadOnlyList<SlotFacts> slots,
    IReadOnlyList<string> writers,
    IReadOnlyList<string> commandLine
)
{
    private static readonly string[] Managed =
    [
        "primary_conninfo",
        "synchronous_standby_names",
        "default_transaction_read_only",
    ];

    /// <summary>Those that the server has.</summary>
    public IReadOnlyList<SettingRisk> Find()
    {
        var waits = StandbyNames.Parse(settings.GetValueOrDefault("synchronous_standby_names") ?? "").Count > 0;
        var impostor = senders.FirstOrDefault(s => s is { IsStandby: false, IsStreaming: true, IsWaitedFor: true });
        var retainsForMembers = slots.Any(s => s.Name.StartsWith(SlotNames.Member, StringComparison.Ordinal));
        var withoutSlot = senders.FirstOrDefault(s => s is { IsStandby: true, Slot: "" } && !retainsForMembers);
        var copies = slots
            .Where(s => s.Name.StartsWith(SlotNames.Copy, StringComparison.Ordinal))
            .Select(s => $"'{s.Name[SlotNames.Copy.Length..]}'")
            .ToList();
        var abandoned = slots
            .Where(s => s is { IsActive: false, KeepsMuch: true })
            .Select(s => $"'{s.Name}', which keeps {s.Kept} of WAL")
            .ToList();

        // One line is one rule.
        (string Setting, bool Applies, string Risk, string Advice)[] rules =
        [
            (
                "fsync",
                Is("fsync", "off"),
                "A crash of the machine loses rows that were acknowledged, and can leave the data damaged.",
                "fsync=on"
            ),
            (
                "full_page_writes",
                Is("full_page_writes", "off"),
                "A crash of the machine can leave torn pages, which cannot be repaired.",
                "full_page_writes=on"
            ),
            (
                "synchronous_commit",
                waits && Is("synchronous_commit", "off", "local"),
                "synchronous_standby_names is set and commits do not wait for it: a failover can lose acknowledged rows.",
                "synchronous_commit=on"
            ),
            (
                "synchronous_standby_names",
                impostor is not null,
                $"{impostor?.Name} can acknowledge commits and is not a standby: a failover loses the transactions that only it received.",
                "the names of the standbys in place of *"
            ),
            (
                "wal_log_hints",
                Is("wal_log_hints", "off") && Is("data_checksums", "off"),
                "pg_rewind cannot rewind this server after a failover: it will need a new base backup.",
                "wal_log_hints=on"
            ),
            (
                "wal_keep_size",
                Is("wal_keep_size", "0") && Is("archive_mode", "off") && withoutSlot is not null,
                $"{withoutSlot?.Name} streams without a slot: if it is disconnected for too long, it must be rebuilt.",
                "wal_keep_size=1GB"
            ),
            (
                "archiver",
                Is("archiver", "failing"),
                "The last attempt to archive WAL failed. The archive falls behind, and pg_wal grows until the disk is full.",
                "an archive_command that succeeds; see the server log"
            ),
            (
                "max_wal_senders",
                senders.Count >= Number("max_wal_senders"),
                "All WAL senders are in use: no other standby can follow this server.",
                "a higher max_wal_senders"
            ),
            (
                "max_replication_slots",
                slots.Count > 0 && slots.Count >= Number("max_replication_slots"),
                "All replication slots are in use: no standby that streams through a slot can be moved below this server.",
                "a higher max_replication_slots"
            ),
            (
                "max_slot_wal_keep_size",
                Is("max_slot_wal_keep_size", "-1") && abandoned.Count > 0,
                $"No client uses the slot {string.Join(", nor ", abandoned)}: the retained WAL grows until the disk is full.",
                "pg_drop_replication_slot"
            ),
            (
                "max_slot_wal_keep_size",
                Is("max_slot_wal_keep_size", "-1") && copies.Count > 0,
                $"Without a limit, this standby retains no WAL for the slot {string.Join(", nor ", copies)}: after its promotion, a client that lags finds a gap.",
                "a max_slot_wal_keep_size that fits the disk"
            ),
            (
                "allow_alter_system",
                Is("allow_alter_system", "off"),
                "Ham4Db changes settings by ALTER SYSTEM: here it can neither fail over nor move a standby.",
                "allow_alter_system=on"
            ),
            (
                "default_transaction_read_only",
                writers.Count > 0,
                $"The setting is off for {string.Join(", ", writers)}, overriding the server's value: these can write on a demoted primary, and the rows are lost.",
                "ALTER ROLE … RESET default_transaction_read_only"
            ),
            (
                "recovery_target_timeline",
                !Is("recovery_target_timeline", "latest"),
                "As a standby, this server cannot follow a new primary.",
                "recovery_target_timeline=latest"
            ),
            .. Managed.Select(name =>
                (
                    name,
                    commandLine.Contains(name),
                    "The command line sets it, so Ham4Db cannot change it.",
                    "the same value in postgresql.conf"
                )
            ),
        ];
        return
        [
            .. rules
                .Where(rule => rule.Applies)
                .Select(rule => new SettingRisk(
                    rule.Setting,
                    settings.GetValueOrDefault(rule.Setting) ?? "",
                    rule.Risk,
                    rule.Advice
                )),
        ];
    }

    private bool Is(string name, params string[] values) =>
        settings.GetValueOrDefault(name) is { } value && values.Contains(value);

    private int Number(string name) =>
        int.TryParse(settings.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var number)
            ? number
            : int.MaxValue;
}
