using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>The service's own disk is full, or has become read-only, beside databases that are well and one that dies.</summary>
public sealed class DataDiskCheckTests
{
    private static readonly TimeSpan LongEnough = TimeSpan.FromSeconds(8);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_full_one_begins_no_failover_and_a_dead_primary_is_answered_when_there_is_room()
    {
        await using var disk = await MakeAsync(() => SmallDisk.CreateAsync(16, Cancelled));
        await using var fleet = await StartAsync(disk.Folder);
        await using var checker = new WritableChecker(fleet.Topology.Servers);
        using var api = new FleetApi(fleet);
        await api.OkAsync(Downtime(api, "kept"));
        disk.Fill();

        await fleet.AssertNoRecoveryAsync(LongEnough);
        Assert.Contains("is full", await api.ErrorAsync(Downtime(api, "lost")), StringComparison.Ordinal);
        fleet.Topology.Primary.Kill();
        await fleet.WaitForAsync("it is said", () =>
            Task.FromResult(
                fleet.Log.All.Any(line =>
                    line.Contains($"DeadPrimary on {fleet.Key(0)}: The disk of {disk.Folder}", StringComparison.Ordinal)
                )
            )
        );
        await fleet.AssertNoRecoveryAsync(LongEnough);

        disk.Free();
        await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync());
        Assert.Equal("kept", await ReasonAsync(api));
        await checker.StopAsync();
        Assert.Equal(1, checker.MaxSimultaneouslyWritable);
    }

    [LongFact]
    public async Task What_died_and_came_back_while_it_was_full_is_not_answered_afterwards()
    {
        await using var disk = await MakeAsync(() => SmallDisk.CreateAsync(16, Cancelled));
        await using var fleet = await StartAsync(disk.Folder);
        disk.Fill();
        // What was seen of the disk holds for a second.
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(1.5));
        fleet.Topology.Primary.Kill();
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(4));
        await fleet.Topology.Primary.RestartAsync(readOnly: false, Cancelled);
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(4));

        disk.Free();
        await fleet.AssertNoRecoveryAsync(LongEnough);
        await fleet.WaitUntilWellAsync(0);
    }

    [LongFact]
    public async Task A_read_only_one_begins_no_failover_and_after_its_repair_a_start_goes_on()
    {
        await using var disk = await MakeAsync(() => FailingDisk.CreateAsync(Cancelled));
        await using var fleet = await StartAsync(disk.Folder);
        await using var checker = new WritableChecker(fleet.Topology.Servers);
        using var api = new FleetApi(fleet);
        await api.OkAsync(Downtime(api, "kept"));
        await disk.FailAsync(Cancelled);

        Assert.Contains("cannot be written", await api.ErrorAsync(Downtime(api, "lost")), StringComparison.Ordinal);
        await fleet.AssertNoRecoveryAsync(LongEnough);
        fleet.Topology.Primary.Kill();
        await fleet.AssertNoRecoveryAsync(LongEnough);

        await fleet.EndHostAsync();
        Assert.Contains(
            "cannot be written",
            (
                await Assert.ThrowsAsync<Runtime.Hosting.RuntimeStartupException>(() => fleet.StartHostAsync(Cancelled))
            ).Message,
            StringComparison.Ordinal
        );
        await fleet.EndHostAsync();
        await disk.RepairAsync(Cancelled);
        await fleet.StartHostAsync(Cancelled);
        await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync(TimeSpan.FromSeconds(90)));
        Assert.Equal("kept", await ReasonAsync(api));
        await checker.StopAsync();
        Assert.Equal(1, checker.MaxSimultaneouslyWritable);
    }

    private static async Task<T> MakeAsync<T>(Func<Task<T>> make)
    {
        try
        {
            return await make();
        }
        catch (TopologyException exception)
        {
            Assert.Skip($"A file system of the test's own cannot be mounted here: {exception.Message}");
            throw;
        }
    }

    private static Task<Fleet> StartAsync(string folder) =>
        Fleet.StartAsync(
            new TopologyOptions { Flavor = ServerFlavor.MariaDb, Layout = TopologyLayout.ThreeNodes },
            o => o with { InstancePollSeconds = 1, DataFolder = Path.Combine(folder, "data") },
            Cancelled
        );

    private static string Downtime(FleetApi api, string reason) => $"begin-downtime/{api.Path(2)}/me/{reason}/1h";

    private static async Task<string> ReasonAsync(FleetApi api) =>
        (await api.InstanceAsync(2)).GetProperty("DowntimeReason").GetString()!;
}
