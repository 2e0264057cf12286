using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.MySql;
using Ham4Db.Topologies;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class DiskHistoryTests
{
    [Theory]
    [InlineData(59, true)]
    [InlineData(61, false)]
    public async Task A_disk_that_was_full_is_remembered_for_a_minute(int seconds, bool isRemembered)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Mounting needs root.");
        await using var data = await SmallDisk.CreateAsync(1, TestContext.Current.CancellationToken);
        var time = new FakeTimeProvider();
        var options = new AgentOptions
        {
            StateFolder = data.Folder,
            Database = new() { DataFolder = data.Folder },
        };
        // Measuring a disk needs no server.
        var database = new MySqlDatabase(options, server: null!, new FileLayout(options), time);
        using var history = new DiskHistory(options.Database, new DiskSpace(), database, time);
        data.Fill();
        history.Sample();
        data.Free();

        time.Advance(TimeSpan.FromSeconds(seconds));
        history.Sample();

        var disk = Assert.Single(history.Describe());
        Assert.Equal(disk.TotalBytes, disk.FreeBytes);
        Assert.Equal(isRemembered ? 0 : disk.FreeBytes, disk.LeastFreeBytes);
    }
}
