using Ham4Db.OpenGaussAgent.Protocol;

namespace Ham4Db.OpenGaussAgent.Instances;

/// <summary>Measures the file systems that a server writes to.</summary>
internal static class DiskSpace
{
    /// <summary>The data directory first, then each log directory that is on another file system.</summary>
    public static IEnumerable<Disk> Measure(string dataFolder, IEnumerable<string> logFolders) =>
        logFolders
            .Select(folder => Path.Combine(dataFolder, folder))
            .Prepend(dataFolder)
            .Where(Directory.Exists)
            .DistinctBy(PostgreSql.DurableFile.DeviceOf)
            .Select(Measure)
            .OfType<Disk>();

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
