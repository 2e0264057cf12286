using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Failover, rejoin and switchover on each supported version of MySQL and MariaDB.</summary>
public sealed class VersionMatrixTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static bool RunsAll => Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1";

    [Theory(SkipUnless = nameof(RunsAll), Skip = "Set HAM4DB_ALL_TESTS=1 to run it.")]
    [InlineData(ServerFlavor.MySql84), InlineData(ServerFlavor.MySql)]
    [InlineData(ServerFlavor.MariaDb), InlineData(ServerFlavor.MariaDb118)]
    public Task The_same_holds_on_newer_versions(ServerFlavor flavor) =>
        A_killed_primary_is_replaced_comes_back_and_takes_over_again(flavor);

    [Theory, InlineData(ServerFlavor.MySql57), LongData(ServerFlavor.MySql8033)]
    public async Task A_killed_primary_is_replaced_comes_back_and_takes_over_again(ServerFlavor flavor)
    {
        var topology = new TopologyOptions { Flavor = flavor, Layout = new([-1, 0, 0]) };
        if (topology.WhyUnavailable is { } why)
        {
            Assert.Skip(why);
        }
        await using var fleet = await Fleet.StartAsync(topology, cancellationToken: Cancelled);
        await WriteAsync(fleet, fleet.Topology.Primary, 1);
        await WaitForRowsAsync(fleet, 1);

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        await fleet.AssertSucceededAsync(recovery);
        await WriteAsync(fleet, fleet.Server(recovery.Successor!.Value), 2);

        await fleet.Topology.Primary.RestartAsync(cancellationToken: Cancelled);
        await fleet.WaitForAsync("the old primary has rejoined", async () =>
            (await fleet.StateAsync()).Demoted.Count == 0
        );
        await WaitForRowsAsync(fleet, 2);
        var readOnly = flavor.IsMariaDb ? "read_only" : "super_read_only";
        Assert.Equal(1, await fleet.Topology.Primary.QueryAsync<int>($"SELECT @@global.{readOnly}", Cancelled));

        var outcome = await fleet.SwitchOverAsync(designated: 0);
        Assert.True(
            outcome.Successor == fleet.Key(0) && outcome.Errors.Count == 0,
            $"{string.Join('\n', outcome.Errors)}\n{await fleet.DescribeAsync()}"
        );
        await WriteAsync(fleet, fleet.Topology.Primary, 3);
        await WaitForRowsAsync(fleet, 3);
    }

    private static Task WriteAsync(Fleet fleet, DatabaseServer server, int id) =>
        server.ExecuteAsync(
            $"INSERT INTO {fleet.Topology.DemoSchema}.writes (id, token) VALUES ({id}, 'row')",
            Cancelled
        );

    private static Task WaitForRowsAsync(Fleet fleet, int count) =>
        fleet.WaitForAsync($"all servers have {count} rows", async () =>
        {
            foreach (var server in fleet.Topology.Servers)
            {
                if (
                    await server.QueryAsync<int>($"SELECT COUNT(*) FROM {fleet.Topology.DemoSchema}.writes", Cancelled)
                    != count
                )
                {
                    return false;
                }
            }
            return true;
        });
}
