using Ham4Db.Runtime.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Runtime.Persistence;

/// <summary>Times in which nothing can be written, told at their beginning, once a minute, and at their end.</summary>
internal sealed class StoreTrouble(string folder, TimeProvider clock, ILogger logger)
{
    private static readonly TimeSpan TellEvery = TimeSpan.FromMinutes(1);

    /// <summary>Errors that end when somebody makes room, or gives the rights or the device back.</summary>
    private static readonly int[] Passing =
    [
        SQLitePCL.raw.SQLITE_FULL,
        SQLitePCL.raw.SQLITE_IOERR,
        SQLitePCL.raw.SQLITE_READONLY,
        SQLitePCL.raw.SQLITE_CANTOPEN,
        SQLitePCL.raw.SQLITE_PERM,
        SQLitePCL.raw.SQLITE_BUSY,
        SQLitePCL.raw.SQLITE_LOCKED,
    ];

    private long? since;
    private long told;

    public static bool MayPass(Exception error) =>
        error is SqliteException { SqliteErrorCode: var code } && Passing.Contains(code);

    public void Holds(Exception error)
    {
        if (since is not null && clock.GetElapsedTime(told) < TellEvery)
        {
            return;
        }
        told = clock.GetTimestamp();
        since ??= told;
        RuntimeLog.StoreHeld(logger, folder, error.Message);
    }

    public void Ends()
    {
        if (since is { } began)
        {
            RuntimeLog.StoreGoesOn(logger, folder, clock.GetElapsedTime(began));
        }
        since = null;
    }
}
