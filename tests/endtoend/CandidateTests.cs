using System.Data.Common;
using Ham4Db.Core.Model;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Replicas as they are in the field: none is perfect, and one must take over.</summary>
public sealed class CandidateTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>A monitoring agent's FLUSH is logged on a replica with a GTID of its own, and changes nothing.</summary>
    [Fact]
    public async Task Transactions_without_content_on_every_replica_keep_nobody_from_taking_over()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = ServerFlavor.MySql, Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        foreach (var replica in new[] { 1, 2 })
        {
            await fleet.Server(replica).ExecuteAsync("FLUSH STATUS; FLUSH SLOW LOGS", Cancelled);
        }
        await fleet.WaitForAsync("they are seen", async () =>
            (await fleet.MembersAsync()).Count(m => m.Snapshot.ExecutedGtidSet.Contains(',', StringComparison.Ordinal))
            >= 2
        );

        fleet.Server(0).Kill();

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal(RecoveryStatus.Succeeded, recovery.Status);
        await fleet.WaitForAsync("the other follows", async () =>
            (await fleet.MembersAsync()).Count(m =>
                m is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true }
            ) == 1
        );
    }

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task A_report_whose_lock_holds_up_the_preferred_replica_does_not_hold_up_the_failover(
        ServerFlavor flavor
    )
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = flavor, Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        await fleet.RegisterRuleAsync(1, PromotionRule.Prefer);
        await using var report = await HoldUpAsync(fleet, server: 1);

        fleet.Server(0).Kill();

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal(RecoveryStatus.Succeeded, recovery.Status);
        Assert.InRange((recovery.EndedAt!.Value - recovery.StartedAt).TotalSeconds, 0, 20);
    }

    [Fact]
    public async Task A_failover_makes_room_on_replicas_whose_connections_are_all_taken()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        List<DbConnection> clients = [];
        foreach (var replica in fleet.Topology.Servers.Skip(1))
        {
            await replica.ExecuteAsync("SET GLOBAL max_connections = 20", Cancelled);
            await Assert.ThrowsAnyAsync<DbException>(async () =>
            {
                while (true)
                {
                    clients.Add(new WriterOptions().Connection(replica.Host, replica.Port));
                    await clients[^1].OpenAsync(Cancelled);
                }
            });
        }

        fleet.Topology.Primary.Kill();

        await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync());
        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task A_report_whose_lock_holds_up_the_successor_does_not_undo_a_takeover()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        await using var report = await HoldUpAsync(fleet, server: 1);

        var outcome = await fleet.SwitchOverAsync(designated: 1);

        Assert.True(outcome.IsSuccessful, string.Join('\n', outcome.Errors));
        await fleet.WaitUntilWellAsync(primary: 1);
    }

    /// <summary>It counts as done what its filters leave out: whatever else it has, whole tables are missing there.</summary>
    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task A_replica_that_leaves_tables_out_does_not_take_over_from_one_that_has_them(ServerFlavor flavor)
    {
        var topology = new TopologyOptions
        {
            Flavor = flavor,
            Layout = TopologyLayout.ThreeNodes,
            SemiSync = false,
            ExtraSettings = new Dictionary<int, IReadOnlyList<string>>
            {
                [1] = ["replicate-wild-ignore-table=billing.%"],
            },
        };
        await using var fleet = await Fleet.StartAsync(topology, cancellationToken: Cancelled);
        await fleet
            .Server(0)
            .ExecuteAsync(
                "CREATE DATABASE billing; CREATE TABLE billing.bills (id INT PRIMARY KEY); INSERT INTO billing.bills VALUES (1)",
                Cancelled
            );
        await fleet.WaitForAsync("the bill is there", async () =>
            await fleet
                .Server(2)
                .QueryAsync<int>("SELECT COUNT(*) FROM information_schema.tables WHERE table_name = 'bills'", Cancelled)
                == 1
            && await fleet.Server(2).QueryAsync<int>("SELECT COUNT(*) FROM billing.bills", Cancelled) == 1
        );
        await fleet
            .Server(2)
            .ExecuteAsync(
                flavor == ServerFlavor.MariaDb ? "STOP SLAVE IO_THREAD" : "STOP REPLICA IO_THREAD",
                Cancelled
            );
        await fleet.Server(0).ExecuteAsync("INSERT INTO billing.bills VALUES (2), (3)", Cancelled);
        await fleet.WaitForAsync("what only the other has received is seen", async () =>
            (await fleet.MembersAsync()).Single(m => m.Key == fleet.Key(2)).Snapshot.Replication
                is { Receiver: ReplicationThreadState.Stopped }
        );

        fleet.Server(0).Kill();
        Assert.Equal(fleet.Key(2), (await fleet.WaitForRecoveryAsync()).Successor);

        // The old primary has the bills that are gone: it does not come back as if nothing were.
        await fleet.Server(0).RestartAsync(readOnly: true, Cancelled);
        await fleet.WaitForAsync("it is kept apart, and it is told why", async () =>
            (await fleet.StateAsync()).Demoted.Any(d =>
                d.Key == fleet.Key(0) && d.Problem.Length > 0 && d.IsInvalidated
            )
        );
        Assert.Equal(3, await fleet.Server(0).QueryAsync<int>("SELECT COUNT(*) FROM billing.bills", Cancelled));
    }

    /// <summary>Lets a report read a table on a replica, which then cannot apply a change of that table.</summary>
    private static async Task<MySqlConnector.MySqlConnection> HoldUpAsync(Fleet fleet, int server)
    {
        await fleet.Server(0).ExecuteAsync("CREATE TABLE ham4db_demo.report (id INT PRIMARY KEY)", Cancelled);
        await fleet.WaitForAsync("the table is there", async () =>
            await fleet
                .Server(server)
                .QueryAsync<int>(
                    "SELECT COUNT(*) FROM information_schema.tables WHERE table_name = 'report'",
                    Cancelled
                ) == 1
        );
        var report = new MySqlConnector.MySqlConnection(
            $"Server={fleet.Server(server).Host};Port={fleet.Server(server).Port};User ID={fleet.Topology.AppUser};Password={fleet.Topology.AppPassword};Pooling=false"
        );
        await report.OpenAsync(Cancelled);
        await using (
            var reads = new MySqlConnector.MySqlCommand("BEGIN; SELECT COUNT(*) FROM ham4db_demo.report", report)
        )
        {
            await reads.ExecuteNonQueryAsync(Cancelled);
        }
        await fleet.Server(0).ExecuteAsync("ALTER TABLE ham4db_demo.report ADD COLUMN v INT", Cancelled);
        await fleet.WaitForAsync("replication waits for the report", async () =>
            await fleet
                .Server(server)
                .QueryAsync<int>(
                    "SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for table metadata lock%'",
                    Cancelled
                ) == 1
        );
        return report;
    }
}
