using Ham4Db.Core.Analysis;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Servers that start read-only, as we advise, and come back at a bad moment.</summary>
public sealed class AfterRestartTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task A_primary_that_restarts_read_only_during_a_downtime_takes_writes_again_after_it(
        ServerFlavor flavor
    )
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = flavor, Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );

        // Start times come in whole seconds, so two starts within one second look the same.
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        Assert.Equal("OK", (await fleet.CallAsync("begin-downtime/#0/me/upgrade/10m")).Code);
        await fleet.Server(0).StopAsync(Cancelled);
        await fleet.Server(0).RestartAsync(readOnly: true, Cancelled);
        await fleet.WaitForFindingAsync(AnalysisCode.NoWriteablePrimary, server: 0);
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(1));

        Assert.Equal("OK", (await fleet.CallAsync("end-downtime/#0")).Code);

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal((RecoveryStatus.Succeeded, fleet.Key(0)), (recovery.Status, recovery.Successor));
        await fleet.WaitUntilWellAsync(primary: 0);
    }

    [Fact]
    public async Task A_primary_that_a_person_made_read_only_stays_so_and_that_is_told()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        await fleet.Server(0).ExecuteAsync("SET GLOBAL read_only = ON", Cancelled);
        await fleet.WaitForFindingAsync(AnalysisCode.NoWriteablePrimary, server: 0);
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(2));
    }

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task A_replica_that_was_down_during_a_failover_follows_the_new_primary(ServerFlavor flavor)
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = flavor, Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        await using var writer = fleet.StartWriter();
        fleet.Server(1).Kill();
        await fleet.WaitForAsync("its death is seen", async () =>
            (await fleet.MembersAsync()).Any(m => m.Key == fleet.Key(1) && !m.IsLastCheckValid)
        );
        await fleet.WaitForAsync("the primary has reported it gone, so that it leaves the quorum", async () =>
        {
            var seen = (await fleet.MembersAsync()).ToDictionary(m => m.Key, m => m.Snapshot);
            var primary = seen[fleet.Key(0)];
            return primary.ReplicationClients?.Count == 1 && primary.SeenAt > seen[fleet.Key(1)].SeenAt.AddSeconds(2);
        });
        fleet.Server(0).Kill();
        Assert.Equal(fleet.Key(2), (await fleet.WaitForRecoveryAsync()).Successor);

        // The old primary stays down: nobody leads the replica to the new one but us.
        await fleet.Server(1).RestartAsync(readOnly: true, Cancelled);
        await fleet.WaitForAsync("the replica follows", async () =>
            (await fleet.MembersAsync()).Any(m =>
                m is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true }
                && m.Key == fleet.Key(1)
                && m.Snapshot.Replication.Source == fleet.Key(2)
            )
        );
        await writer.StopAsync();
        await fleet.AssertNoneLostAsync(writer, [1, 2]);
    }

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task A_replica_that_a_report_has_locked_holds_no_recovery_open_and_follows_the_new_primary_later(
        ServerFlavor flavor
    )
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = TopologyLayout.ThreeNodes,
                SemiSync = false,
            },
            cancellationToken: Cancelled
        );
        await using var writer = fleet.StartWriter();
        await writer.WaitForAsync(w => w.Id > 10, Cancelled);
        await using (var report = await fleet.Server(2).OpenAsync(Cancelled))
        {
            await using var command = report.CreateCommand();
            command.CommandText = $"LOCK TABLES {fleet.Topology.DemoSchema}.writes READ";
            await command.ExecuteNonQueryAsync(Cancelled);
            var now = RunClock.Now;
            await writer.WaitForAsync(w => w.SentAt > now + TimeSpan.FromSeconds(0.5), Cancelled);
            // Replication is asynchronous here: a row on its way when the primary dies would rightly be lost.
            await writer.StopAsync();
            await fleet.AssertNoneLostAsync(writer, [1]);

            fleet.Server(0).Kill();

            var recovery = await fleet.WaitForRecoveryAsync(TimeSpan.FromSeconds(40));
            Assert.Equal((RecoveryStatus.Succeeded, fleet.Key(1)), (recovery.Status, recovery.Successor));
            Assert.Contains(recovery.Errors, error => error.Contains("as soon as possible", StringComparison.Ordinal));
            Assert.Empty(recovery.LostReplicas);
        }

        await fleet.WaitForAsync(
            "the replica follows",
            async () =>
                (await fleet.MembersAsync()).Any(m =>
                    m is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true }
                    && m.Key == fleet.Key(2)
                    && m.Snapshot.Replication.Source == fleet.Key(1)
                ),
            TimeSpan.FromSeconds(60)
        );
        await using var later = fleet.StartWriter();
        await later.WaitForAsync(w => w.Id > 3, Cancelled);
        await later.StopAsync();
        await fleet.AssertNoneLostAsync(writer, [2]);
        await fleet.AssertNoneLostAsync(later, [2]);
    }
}
