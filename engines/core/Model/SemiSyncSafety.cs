namespace Ham4Db.Core.Model;

/// <summary>The settings of MySQL and MariaDB that decide how much a semi-synchronous commit promises.</summary>
/// <param name="TimeoutMilliseconds">How long a commit waits before the server stops waiting.</param>
/// <param name="IsLossless">The wait point is AFTER_SYNC.</param>
public sealed record SemiSyncSafety(long TimeoutMilliseconds, bool IsLossless)
{
    /// <summary>The settings of a server; null if it has none of this kind.</summary>
    public static SemiSyncSafety? Of(InstanceSnapshot server) =>
        server is { Key.Engine: DatabaseEngine.MySql, SemiSync: { IsAvailable: true } settings }
            ? new(settings.TimeoutMilliseconds, settings.IsLossless)
            : null;

    /// <summary>The settings that a server needs to promise as much as these; null if it does already.</summary>
    public SemiSyncSafety? NeededBy(InstanceSnapshot server)
    {
        if (Of(server) is not { } own)
        {
            return null;
        }

        var needed = new SemiSyncSafety(
            Math.Max(TimeoutMilliseconds, own.TimeoutMilliseconds),
            IsLossless || own.IsLossless
        );
        return needed == own ? null : needed;
    }
}
