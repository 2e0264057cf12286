using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.PostgreSql.Slots;

/// <summary>A source that a standby has left.</summary>
/// <param name="Source">Its address, as the standby knew it.</param>
/// <param name="Position">The farthest position that its slot there can have. A slot beyond it belongs to another client.</param>
internal readonly record struct LeftSource(InstanceKey Source, ulong Position)
{
    /// <summary>Reads <c>host:port@16/B374D848</c>; null for anything else.</summary>
    public static LeftSource? Parse(string text) =>
        text.LastIndexOf('@') is > 0 and var at
        && InstanceKey.TryParse(text[..at], DatabaseEngine.PostgreSql, 0, out var source)
        && WalSet.TryParsePosition(text[(at + 1)..], out var position)
            ? new LeftSource(source, position)
            : null;

    /// <inheritdoc/>
    public override string ToString() => $"{Source}@{WalSet.Position(Position)}";
}
