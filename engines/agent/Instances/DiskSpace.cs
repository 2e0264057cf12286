using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Instances;

/// <summary>Measures the file systems that a server writes to.</summary>
internal class DiskSpace
{
    /// <summary>The data directory first, then each directory or tablespace that is on another file system.</summary>
    public virtual IEnumerable<Disk> Measure(string dataFolder, IEnumerable<string> otherFolders) =>
        otherFolders
            .Select(folder => Path.Combine(dataFolder, folder))
            .Concat(FoldersIn(Path.Combine(dataFolder, "pg_tblspc")))
            .Prepend(dataFolder)
            .Where(Directory.Exists)
            .DistinctBy(PostgreSql.DurableFile.DeviceOf)
            .Select(Measure)
            .OfType<Disk>();

    private static string[] FoldersIn(string folder)
    {
        try
        {
            return Directory.Exists(folder) ? [.. Directory.GetDirectories(folder).Order(StringComparer.Ordinal)] : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static Disk? Measure(string folder)
    {
        try
        {
            var drive = new DriveInfo(folder);
            return new()
            {
                Path = folder,
                TotalBytes = drive.TotalSize,
                FreeBytes = drive.AvailableFreeSpace,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
