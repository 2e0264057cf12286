using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

public sealed class DiskTests
{
    [Fact]
    public async Task A_filling_disk_is_reported_with_the_time_left_while_writes_still_succeed()
    {
        Assert.SkipUnless(
            Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1",
            "Set HAM4DB_ALL_TESTS=1 to run it."
        );
        var cancellation = TestContext.Current.CancellationToken;
        await using var disk = await SmallDisk.CreateAsync(400, cancellation);
        await using var fleet = await PostgreSqlFleet.StartAsync(
            new() { Layout = new TopologyLayout([-1, 0]), Folder = disk.Folder },
            options => options with { AgentToken = NodeAgent.Token }
        );
        using var agent = await RejoinTests.BesideAsync(fleet, 0);
        using var http = new HttpClient();

        var cluster = "";
        while (!cluster.Contains("disk-filling", StringComparison.Ordinal))
        {
            // This throws, and ends the test, when the disk is full.
            await File.AppendAllBytesAsync(Path.Combine(disk.Folder, "dump"), new byte[2 << 20], cancellation);
            await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
            cluster = await http.GetStringAsync(
                $"http://{fleet.Options.ListenAddress}/api/v2/clusters/{fleet.ClusterId}",
                cancellation
            );
        }

        Assert.Matches(@"the disk is full in \d+ min", cluster);
        await fleet.Topology.Primary.ExecuteAsync("INSERT INTO writes VALUES (1, 'in time')", cancellation);
    }
}
