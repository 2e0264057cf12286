using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Instances;

/// <summary>
/// Measures the server's disks every second. MySQL and MariaDB wait a minute before they repeat a write that found no
/// space, so a disk can have space again by the time a manager asks why commits hang.
/// </summary>
internal sealed class DiskHistory(DatabaseOptions options, DiskSpace disks, IDatabase database, TimeProvider time)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly List<(long At, Disk Disk)> _samples = [];

    /// <summary>The disks as they are now, each with the least space that it had in the last minute.</summary>
    public List<Disk> Describe()
    {
        var present = Measure();
        lock (_lock)
        {
            foreach (var disk in present)
            {
                disk.LeastFreeBytes = _samples
                    .Where(sample => sample.Disk.Path == disk.Path)
                    .Select(sample => sample.Disk.FreeBytes)
                    .Append(disk.FreeBytes)
                    .Min();
            }
        }

        return present;
    }

    internal void Sample()
    {
        var present = Measure();
        lock (_lock)
        {
            _samples.RemoveAll(sample => time.GetElapsedTime(sample.At) > Memory);
            _samples.AddRange(present.Select(disk => (time.GetTimestamp(), disk)));
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                Sample();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // An unreadable state directory has its own finding, and must not end the agent.
            }
        }
    }

    private List<Disk> Measure() => [.. disks.Measure(options.DataFolder, database.StorageFolders)];
}
