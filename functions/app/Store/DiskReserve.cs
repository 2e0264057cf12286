using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Store;

/// <summary>
/// A file in the data directory that holds the space for a failover. It is deleted only when a failover needs the
/// space, because whatever has filled the disk would soon take that space too.
/// </summary>
public sealed class DiskReserve(Ham4DbOptions options, TimeProvider time)
{
    // The write-ahead log of each of the two SQLite files can grow to 4 MB.
    private const long Size = 16 << 20;

    // Creating the reserve must not fill the disk again.
    private const long LeastFree = 4 * Size;

    private static readonly TimeSpan CheckEvery = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private long? _checkedAt;

    private string Location => Path.Combine(options.DataFolder, "reserve");

    /// <summary>Creates the file if it is missing, and the disk has plenty of space.</summary>
    public void Keep()
    {
        lock (_lock)
        {
            if (_checkedAt is { } last && time.GetElapsedTime(last) < CheckEvery)
            {
                return;
            }

            _checkedAt = time.GetTimestamp();
            try
            {
                Create();
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // DataDiskCheck reports a disk that cannot be written.
            }
        }
    }

    /// <summary>Deletes the file.</summary>
    /// <returns>Whether that has freed any space.</returns>
    public bool TrySpend()
    {
        try
        {
            var exists = File.Exists(Location);
            File.Delete(Location);
            return exists;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Create()
    {
        if (
            !Directory.Exists(options.DataFolder)
            || File.Exists(Location)
            || new DriveInfo(options.DataFolder).AvailableFreeSpace < LeastFree
        )
        {
            return;
        }

        var creation = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            PreallocationSize = Size,
        };
        if (!OperatingSystem.IsWindows())
        {
            creation.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new FileStream(Location, creation);
        file.SetLength(Size);
    }
}
