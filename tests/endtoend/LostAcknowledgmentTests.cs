using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>A MariaDB replica that reconnects by GTID does not acknowledge the commits that it already has.</summary>
public sealed class LostAcknowledgmentTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, LongData(1), InlineData(4)]
    public async Task Commits_that_an_acknowledging_replica_has_are_released(int clients)
    {
        await using var fleet = await StartAsync();
        await ReconnectAsync(fleet.Server(1), acknowledges: false);
        var commits = await BeginCommitsAsync(fleet, clients);
        await Task.Delay(TimeSpan.FromSeconds(4), Cancelled);
        Assert.DoesNotContain(commits, commit => commit.IsCompleted);

        await ReconnectAsync(fleet.Server(1), acknowledges: true);

        await Task.WhenAll(commits);
        Assert.Contains($"{fleet.Key(1)} has received", await fleet.WaitForAuditAsync("release-commit"));
        var status = await fleet
            .Server(0)
            .QueryRowsAsync("SHOW STATUS LIKE 'Rpl_semi_sync_master_no_times'", Cancelled);
        Assert.Equal("0", status[0]["Value"]);
    }

    [Fact]
    public async Task A_commit_that_no_replica_has_keeps_waiting()
    {
        await using var fleet = await StartAsync();
        await fleet.Server(1).ExecuteAsync("STOP SLAVE IO_THREAD", Cancelled);
        var commits = await BeginCommitsAsync(fleet, clients: 1);

        await Task.Delay(TimeSpan.FromSeconds(6), Cancelled);

        Assert.False(commits[0].IsCompleted);
        await fleet.Server(1).ExecuteAsync("START SLAVE IO_THREAD", Cancelled);
        await commits[0];
    }

    [Fact]
    public async Task A_commit_that_a_connected_replica_lacks_keeps_waiting()
    {
        await using var fleet = await StartAsync();
        var replica = fleet.Server(1);

        // A full relay log stalls the receiver, which still reports that it is connected.
        await replica.AddSettingsAsync(["relay-log-space-limit=65536"], Cancelled);
        await replica.StopAsync(Cancelled);
        await replica.RestartAsync(readOnly: true, Cancelled);
        await replica.ExecuteAsync("START SLAVE", Cancelled);
        await ReconnectAsync(replica, acknowledges: true);
        var table = $"{fleet.Topology.DemoSchema}.large";
        await fleet.Server(0).ExecuteAsync($"CREATE TABLE {table} (data MEDIUMTEXT)", Cancelled);
        await replica.ExecuteAsync("STOP SLAVE SQL_THREAD", Cancelled);

        var commit = fleet.Server(0).ExecuteAsync($"INSERT INTO {table} VALUES (REPEAT('x', 200000))", Cancelled);
        await Task.Delay(TimeSpan.FromSeconds(6), Cancelled);

        var status = await replica.QueryRowsAsync("SHOW SLAVE STATUS", Cancelled);
        Assert.Equal("Yes", status[0]["Slave_IO_Running"]);
        Assert.False(commit.IsCompleted);
        await fleet.Server(2).ExecuteAsync("START SLAVE", Cancelled);
        await commit;
    }

    private static async Task<Fleet> StartAsync()
    {
        var fleet = await Fleet.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            options => options with { InstancePollSeconds = 1 },
            Cancelled
        );
        await fleet.Server(2).ExecuteAsync("STOP SLAVE", Cancelled);

        // The downtime keeps the manager from repairing the replica's settings before the test does.
        await fleet.CallAsync("begin-downtime/#1/me/test/10m");
        return fleet;
    }

    private static Task ReconnectAsync(DatabaseServer replica, bool acknowledges) =>
        replica.ExecuteAsync(
            $"STOP SLAVE IO_THREAD; SET GLOBAL rpl_semi_sync_slave_enabled = {acknowledges}; START SLAVE IO_THREAD",
            Cancelled
        );

    private static async Task<List<Task>> BeginCommitsAsync(Fleet fleet, int clients)
    {
        List<Task> commits = [];
        for (var id = 1; id <= clients; id++)
        {
            var insert = $"INSERT INTO {fleet.Topology.DemoSchema}.writes (id, token) VALUES ({id}, 'waiting')";
            commits.Add(fleet.Server(0).ExecuteAsync(insert, Cancelled));

            // The pause puts each commit into a group of its own.
            await Task.Delay(TimeSpan.FromMilliseconds(200), Cancelled);
        }

        return commits;
    }
}
