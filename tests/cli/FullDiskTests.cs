using Ham4Db.Cli.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.Cli.Tests;

/// <summary>The service whose own disk is full.</summary>
public sealed class FullDiskTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_refuses_what_it_cannot_keep_knows_what_it_kept_and_goes_on_when_there_is_room()
    {
        await using var disk = await SmallDisk.CreateAsync(16, Cancelled);
        await using var service = await Service.StartAsync(Path.Combine(disk.Folder, "data"));
        disk.Fill();

        // The file has some room left of its own.
        var (kept, asked) = ("enable", "disable");
        CliRun answer;
        for (var i = 0; (answer = await CliRun.AskAsync(service.Address, "recoveries", asked)).ExitCode == 0; i++)
        {
            Assert.True(i < 2000);
            (kept, asked) = (asked, kept);
        }

        Assert.True(answer.Error.Contains("is full", StringComparison.Ordinal), answer.Error);
        Assert.Equal(
            $"Automatic recoveries are {kept}d.\n",
            (await CliRun.AskAsync(service.Address, "recoveries", "status")).Output
        );

        disk.Free();
        Assert.Equal(0, (await CliRun.AskAsync(service.Address, "recoveries", asked)).ExitCode);
        Assert.Equal(
            $"Automatic recoveries are {asked}d.\n",
            (await CliRun.AskAsync(service.Address, "recoveries", "status")).Output
        );
        Assert.Equal(0, (await service.StopAsync()).ExitCode);
    }
}
