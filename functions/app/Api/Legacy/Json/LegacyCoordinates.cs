namespace Ham4Db.Functions.Api;

/// <summary>BinlogCoordinates; <c>Type</c> is 0 for a binary and 1 for a relay log.</summary>
internal sealed record LegacyCoordinates(string LogFile, long LogPos, int Type)
{
    public static LegacyCoordinates None { get; } = new("", 0, 0);

    public static LegacyCoordinates Of(BinlogCoordinates? at, bool isRelayLog = false) =>
        at is { IsEmpty: false } known
            ? new(known.File, known.Position, isRelayLog ? 1 : 0)
            : None with
            {
                Type = isRelayLog ? 1 : 0,
            };
}

/// <summary>A position that is the same place as the one that was asked for.</summary>
/// <param name="Key">The instance.</param>
/// <param name="Coordinates">The position in its binary log.</param>
internal sealed record LegacyEquivalent(LegacyKey Key, LegacyCoordinates Coordinates);
