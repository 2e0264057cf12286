using Ham4Db.Core.Gtid;

namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>Somebody who receives from a server: a row of <see cref="ProbeStatements.Senders"/>.</summary>
/// <param name="Name">How it calls itself.</param>
/// <param name="Host">Where it connects from; empty for a Unix socket.</param>
/// <param name="IsStreaming">It has caught up.</param>
/// <param name="IsWaitedFor">Commits wait for it, or would if another went.</param>
/// <param name="IsStandby">It is a physical standby: no subscriber, and no tool that fetches the log or a backup.</param>
/// <param name="Slot">The slot that it uses; empty for none.</param>
internal sealed record Sender(string Name, string Host, bool IsStreaming, bool IsWaitedFor, bool IsStandby, string Slot)
{
    /// <summary>The account may not see its state, which takes pg_read_all_stats.</summary>
    public bool IsHidden { get; private init; }

    /// <summary>It receives the physical log, and not decoded changes or a base backup.</summary>
    public bool IsPhysical { get; private init; }

    /// <summary>The WAL position up to which it has been served.</summary>
    public ulong Sent { get; private init; }

    /// <summary>Reads a row.</summary>
    public static Sender Of(string?[] row) =>
        new(
            row[0] ?? "",
            row[1] ?? "",
            row[2] == "streaming",
            row[3] is "sync" or "quorum" or "potential",
            row[4] is "true" or "t",
            row[5] ?? ""
        )
        {
            Sent = WalSet.PositionOf(row[7]),
            IsHidden = row[2] is null,
            IsPhysical = row[2] != "backup" && row[6] != "logical",
        };
}
