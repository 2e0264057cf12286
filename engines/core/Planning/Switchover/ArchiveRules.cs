using Ham4Db.Core.Health;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>
/// A switchover among standbys that cannot be kept from their archive. If the old primary keeps running and archives
/// its current segment before they follow the new timeline, they replay past the fork and can never follow. Pure.
/// </summary>
public static class ArchiveRules
{
    private const string Grant = "GRANT ALTER SYSTEM ON PARAMETER restore_command TO ham4db;";

    // The time that standbys get to follow the new timeline.
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(20);

    /// <summary>The line of the preflight; null if the archive is no risk.</summary>
    public static CheckLine? Check(InstanceKey old, ArchiveUse? archive, bool shutsDown)
    {
        if (archive is null or { CanBypass: true })
        {
            return null;
        }

        var diverges =
            $"{old} has no agent and a short archive_timeout, so standbys could restore WAL that it writes after the switchover.";
        var slow =
            "The manager cannot suspend restore_command, so a slow archive can stop writes for longer than the budget.";
        var hasNoWindow = !shutsDown && archive.Period > TimeSpan.Zero && archive.Period <= Window;
        return hasNoWindow
            ? new(CheckTopic.Settings, CheckStatus.Fail, diverges, Grant, old)
            : new(CheckTopic.Settings, CheckStatus.Warn, slow, Grant, old);
    }

    /// <summary>How long to wait so that the write stop begins in a new segment.</summary>
    public static TimeSpan FindDelay(ArchiveUse? archive) =>
        archive is { CanBypass: false } && archive.Period > TimeSpan.Zero && archive.UntilNextSegment < Window
            ? archive.UntilNextSegment + TimeSpan.FromSeconds(1)
            : TimeSpan.Zero;
}
