using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>Failover, rejoin and switchover on each supported version, run by a worker that never saw the cluster.</summary>
public sealed class VersionMatrixTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);

    public static bool RunsAll => HeldFailoverTests.RunsAll;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    // Debian 12 supplies version 15.
    [Theory(SkipUnless = nameof(RunsAll), Skip = "Set HAM4DB_ALL_TESTS=1 to run it.")]
    [InlineData(14), InlineData(null), InlineData(16), InlineData(17), InlineData(18)]
    public async Task A_killed_primary_is_replaced_rejoins_and_takes_over_again(int? version)
    {
        var servers = new PostgreSqlTopologyOptions
        {
            Version = version,
            Layout = new([-1, 0, 0]),
            SynchronousStandbyNames = "ANY 1 (n2, n3)",
        };
        Assert.SkipWhen(servers.WhyUnavailable is not null, servers.WhyUnavailable ?? "");
        await using var fleet = await PostgreSqlFleet.StartAsync(servers, options =>
            WatchedApp.WithWorker(options) with
            {
                AgentToken = NodeAgent.Token,
            }
        );
        using var agent = await RejoinTests.BesideAsync(fleet, 0);
        using var second = await RejoinTests.BesideAsync(fleet, 1);
        using var third = await RejoinTests.BesideAsync(fleet, 2);
        await WriteAsync(fleet, fleet.Topology.Primary, row: 1);

        agent.Kill();
        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync(Patience);
        Assert.True(recovery.Status == RecoveryStatus.Succeeded, await fleet.DescribeAsync());
        agent.StartAgain();
        await WriteAsync(fleet, fleet.Node(recovery.Successor!.Value), row: 2);
        await fleet.WaitForAsync(
            "it has rejoined",
            async () => (await fleet.StateAsync()).Demoted.Count == 0,
            Patience
        );

        var outcome = await fleet.SwitchOverAsync(fleet.Key(0));
        Assert.True(
            outcome.Successor == fleet.Key(0) && outcome.Errors.Count == 0,
            $"{string.Join('\n', outcome.Errors)}\n{await fleet.DescribeAsync()}"
        );
        await WriteAsync(fleet, fleet.Topology.Primary, row: 3);
    }

    private static async Task WriteAsync(PostgreSqlFleet fleet, PostgreSqlNode primary, int row)
    {
        await primary.ExecuteAsync($"INSERT INTO writes VALUES ({row}, 'row')", Cancelled);
        foreach (var node in fleet.Topology.Nodes)
        {
            await fleet.WaitForAsync(
                $"{node.Name} has {row} rows",
                async () => await node.QueryAsync<long>("SELECT count(*) FROM writes", Cancelled) == row,
                Patience
            );
        }
    }
}
