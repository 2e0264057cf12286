using Ham4Db.Core.Health;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Core.Tests.Health;

public sealed class DiskTrendTests
{
    [Theory]
    [InlineData("has 400 MiB free. At the current rate the disk is full in 4 min.", 600, 500, 400)]
    [InlineData("has 400 MiB free. At the current rate the disk is full in 4 min.", 600, 600, 600, 600, 500, 400)]
    [InlineData("has 10 MiB free. The disk is almost full.", 10)]
    [InlineData(null, 900, 900, 200, 200)] // One large file.
    [InlineData(null, 600, 599, 598)] // Too short a time to predict ten hours.
    [InlineData(null, 800, 780, 760, 740, 720, 700)] // A load, on a disk that is mostly empty.
    [InlineData(null, 300, 200, 100, 800)] // Logs were purged.
    public void Steady_growth_is_reported_with_the_time_left(string? expected, params int[] freeEachMinute)
    {
        var trend = new DiskTrend();
        var server = new InstanceKey(DatabaseEngine.MySql, "db1", 3306);
        CheckLine? finding = null;
        foreach (var (minute, free) in freeEachMinute.Index())
        {
            finding = trend.Add(
                server,
                new DiskUsage("/data", 1000L << 20, (long)free << 20),
                TimeSpan.FromMinutes(minute)
            );
        }

        Assert.Equal(expected is null ? null : $"/data on db1:3306 {expected}", finding?.Description);
    }
}
