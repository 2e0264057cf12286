using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>
/// The first fields of <c>global/pg_control</c>, which have the same layout in all supported versions. They are read
/// directly because a switchover polls them while clients wait.
/// </summary>
internal sealed record ControlFile(ulong SystemIdentifier, int State, ulong Checkpoint, ulong Redo, uint Timeline)
{
    private const int Length = 52;
    private const uint CheckpointRecordLength = 114;

    /// <summary>A primary has written its shutdown checkpoint.</summary>
    public bool IsShutDown => State == 1 && Checkpoint == Redo;

    public bool IsShutDownInRecovery => State == 2;

    /// <summary>The server runs as a standby, or last ran as one.</summary>
    public bool IsStandby => State is 2 or 5;

    /// <summary>The shutdown checkpoint is being written.</summary>
    public bool IsShuttingDown => State == 3;

    /// <summary>The server runs as a primary, or crashed as one.</summary>
    public bool IsInProduction => State == 6;

    /// <summary>The end of the WAL after a clean shutdown; null in any other state.</summary>
    public WalEnd? WalEnd =>
        IsShutDown
            ? new() { Timeline = Timeline, Position = WalPosition.After(Checkpoint, CheckpointRecordLength) }
            : null;

    /// <returns>Null if the file cannot be read.</returns>
    public static ControlFile? Read(string dataFolder)
    {
        // A read that overlaps the server's write can be torn.
        var previous = ReadOnce(dataFolder);
        while (true)
        {
            var current = ReadOnce(dataFolder);
            if (current == previous)
            {
                return current;
            }
            previous = current;
        }
    }

    private static ControlFile? ReadOnce(string dataFolder)
    {
        try
        {
            var bytes = File.ReadAllBytes(Path.Combine(dataFolder, "global", "pg_control"));
            return bytes.Length < Length
                ? null
                : new(
                    SystemIdentifier: BitConverter.ToUInt64(bytes, 0),
                    State: BitConverter.ToInt32(bytes, 16),
                    Checkpoint: BitConverter.ToUInt64(bytes, 32),
                    Redo: BitConverter.ToUInt64(bytes, 40),
                    Timeline: BitConverter.ToUInt32(bytes, 48)
                );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
