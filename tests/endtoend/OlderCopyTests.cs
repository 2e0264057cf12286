using Ham4Db.Core.Analysis;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>A primary that comes back from a copy of its data that is older than what its replicas have.</summary>
public sealed class OlderCopyTests
{
    private const int Lost = 5;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task One_that_used_its_lost_GTIDs_again_while_nobody_watched_is_replaced_and_kept_out(
        ServerFlavor flavor
    )
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = flavor, Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        var copy = await CopyAndWriteAsync(fleet);

        await fleet.RestartHostAsync(whileStopped: async () =>
        {
            foreach (var replica in new[] { fleet.Server(1), fleet.Server(2) })
            {
                await replica.StopReceiverAsync();
            }
            fleet.Server(0).Kill();
            copy.Restore();
            // It had been up for seconds only, so its uptime need not fall: the start must lie clearly after the last look.
            await Task.Delay(TimeSpan.FromSeconds(3), Cancelled);
            await fleet.Server(0).RestartAsync(readOnly: false, Cancelled);
            await WriteAsync(fleet, from: 100, count: Lost + 1);
            // From here on the sets of all look as if nothing had happened, and a replica goes on without an error.
            foreach (var replica in new[] { fleet.Server(1), fleet.Server(2) })
            {
                await replica.ExecuteAsync(flavor == ServerFlavor.MariaDb ? "START SLAVE" : "START REPLICA", Cancelled);
            }
        });

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal((AnalysisCode.OutdatedPrimary, RecoveryStatus.Succeeded), (recovery.Code, recovery.Status));
        await AssertKeptOutAsync(fleet);
        Assert.Equal(
            Lost + 1,
            await fleet
                .Server(recovery.Successor!.Value)
                .QueryAsync<int>($"SELECT COUNT(*) FROM {fleet.Topology.DemoSchema}.writes WHERE id < 100", Cancelled)
        );
    }

    [Theory, InlineData(ServerFlavor.MariaDb, true), LongData(ServerFlavor.MySql, false)]
    public async Task A_loss_that_no_probe_saw_is_found_by_the_size_of_the_binary_log(ServerFlavor flavor, bool useGtid)
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = TopologyLayout.ThreeNodes,
                UseGtid = useGtid,
            },
            cancellationToken: Cancelled
        );
        var count = $"SELECT COUNT(*) FROM {fleet.Topology.DemoSchema}.writes WHERE id < 100";

        await fleet.RestartHostAsync(whileStopped: async () =>
        {
            var copy = await DataCopy.TakeAsync(fleet.Server(0), Cancelled);
            await WriteAsync(fleet, from: 1, count: Lost);
            foreach (var replica in new[] { fleet.Server(1), fleet.Server(2) })
            {
                await fleet.WaitForAsync("the rows arrive", async () =>
                    await replica.QueryAsync<int>(count, Cancelled) == Lost
                );
                await replica.StopReceiverAsync();
            }

            fleet.Server(0).Kill();
            copy.Restore();
            await Task.Delay(TimeSpan.FromSeconds(3), Cancelled);
            await fleet.Server(0).RestartAsync(readOnly: false, Cancelled);
            await WriteAsync(fleet, from: 100, count: Lost + 1);
        });

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal((AnalysisCode.OutdatedPrimary, RecoveryStatus.Succeeded), (recovery.Code, recovery.Status));
        await AssertKeptOutAsync(fleet);
        Assert.Equal(Lost, await fleet.Server(recovery.Successor!.Value).QueryAsync<int>(count, Cancelled));
    }

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task Without_GTIDs_one_whose_log_ends_before_its_successor_began_does_not_go_on_there(
        ServerFlavor flavor
    )
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = TopologyLayout.ThreeNodes,
                UseGtid = false,
            },
            cancellationToken: Cancelled
        );
        var copy = await CopyAndWriteAsync(fleet);
        fleet.Server(0).Kill();
        copy.Restore();
        await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync());

        await fleet.Server(0).RestartAsync(cancellationToken: Cancelled);

        await AssertKeptOutAsync(fleet);
    }

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task By_Pseudo_GTID_one_gets_back_what_it_wrote_itself_and_has_lost(ServerFlavor flavor)
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = TopologyLayout.ThreeNodes,
                UseGtid = false,
            },
            options => options with { AutoPseudoGTID = true },
            Cancelled
        );
        await fleet.WaitForAsync("there is an entry", async () =>
            (await fleet.CallAsync("last-pseudo-gtid/#0")).Code == "OK"
        );
        var copy = await CopyAndWriteAsync(fleet);
        fleet.Server(0).Kill();
        copy.Restore();
        await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync());

        await fleet.Server(0).RestartAsync(cancellationToken: Cancelled);

        // Servers leave out what carries their own number.
        await fleet.WaitForAsync("it has all rows", async () =>
            await fleet.Server(0).QueryAsync<int>($"SELECT COUNT(*) FROM {fleet.Topology.DemoSchema}.writes", Cancelled)
            == Lost + 1
        );
        await fleet.WaitForAsync("it has rejoined", async () => (await fleet.StateAsync()).Demoted.Count == 0);
        Assert.Equal(
            fleet.Server(0).ServerNumber,
            await fleet.Server(0).QueryAsync<int>("SELECT @@global.server_id", Cancelled)
        );
    }

    [Theory]
    [InlineData(ServerFlavor.MariaDb, false)]
    [LongData(ServerFlavor.MySql, false)]
    [LongData(ServerFlavor.MariaDb, true)]
    [InlineData(ServerFlavor.MySql, true)]
    public async Task By_Pseudo_GTID_a_write_after_its_restart_is_not_taken_for_one_that_it_lost(
        ServerFlavor flavor,
        bool rotatesLog
    )
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = TopologyLayout.ThreeNodes,
                UseGtid = false,
            },
            options => options with { AutoPseudoGTID = true },
            Cancelled
        );
        await fleet.WaitForAsync("there is an entry", async () =>
            (await fleet.CallAsync("last-pseudo-gtid/#0")).Code == "OK"
        );
        var copy = await CopyAndWriteAsync(fleet);
        fleet.Server(0).Kill();
        copy.Restore();
        await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync());

        // Its events look like those of the first lost row.
        await fleet.RestartHostAsync(whileStopped: async () =>
        {
            await fleet.Server(0).RestartAsync(readOnly: false, Cancelled);
            await WriteAsync(fleet, from: 100, count: 1);
            if (rotatesLog)
            {
                await fleet.Server(0).ExecuteAsync("FLUSH LOCAL BINARY LOGS", Cancelled);
            }
        });

        await AssertKeptOutAsync(fleet);
        await fleet.WaitForAsync("the loss is corrected", async () =>
            (await fleet.StateAsync()).LastRecovery?.Plan?.Loss.Correction == "At least 1 transaction"
        );
    }

    /// <summary>Meanwhile it goes by another server_id, and has that still when the manager dies.</summary>
    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task One_whose_manager_died_while_it_fetched_what_it_had_lost_gets_that_and_its_server_id_back(
        ServerFlavor flavor
    )
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = flavor, Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        var copy = await CopyAndWriteAsync(fleet);
        fleet.Server(0).Kill();
        copy.Restore();
        var recovery = await fleet.WaitForRecoveryAsync();
        await fleet.AssertSucceededAsync(recovery);

        var (old, successor) = (fleet.Server(0), fleet.Server(recovery.Successor!.Value));
        await fleet.RestartHostAsync(whileStopped: async () =>
        {
            await old.RestartAsync(cancellationToken: Cancelled);
            var (change, word, how) =
                flavor == ServerFlavor.MariaDb
                    ? ("MASTER", "MASTER", "MASTER_USE_GTID = slave_pos")
                    : ("REPLICATION SOURCE", "SOURCE", "SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1");
            if (flavor == ServerFlavor.MariaDb)
            {
                await old.ExecuteAsync("SET GLOBAL gtid_slave_pos = @@global.gtid_binlog_pos", Cancelled);
            }
            await old.ExecuteAsync(
                $"SET GLOBAL server_id = {old.ServerNumber ^ 0x80000000}; CHANGE {change} TO {word}_HOST = '{successor.Host}', {word}_PORT = {successor.Port}, {word}_USER = '{fleet.Topology.ReplicationUser}', {word}_PASSWORD = '{fleet.Topology.ReplicationPassword}', {how}",
                Cancelled
            );
        });

        await fleet.WaitForAsync("it has all rows", async () =>
            await old.QueryAsync<int>($"SELECT COUNT(*) FROM {fleet.Topology.DemoSchema}.writes", Cancelled) == Lost + 1
        );
        await fleet.WaitForAsync("it has rejoined", async () => (await fleet.StateAsync()).Demoted.Count == 0);
        Assert.Equal(old.ServerNumber, await old.QueryAsync<long>("SELECT @@global.server_id", Cancelled));
    }

    [Fact(
        SkipUnless = nameof(VersionMatrixTests.RunsAll),
        SkipType = typeof(VersionMatrixTests),
        Skip = "Set HAM4DB_ALL_TESTS=1 to run it."
    )]
    public async Task One_that_makes_its_failover_give_up_is_replaced_by_the_next_failover()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = ServerFlavor.MariaDb, Layout = new([-1, 0, 0]) },
            cancellationToken: Cancelled
        );
        var table = $"{fleet.Topology.DemoSchema}.writes";
        await ReturnDuringFailoverAsync(fleet, readOnly: true);

        fleet.Server((await fleet.StateAsync()).Demoted[0].Successor!.Value).Kill();

        await fleet.WaitForAsync(
            "a promotion",
            async () => (await fleet.StateAsync()).LastRecovery?.Successor is not null,
            TimeSpan.FromMinutes(1)
        );
        var recovery = (await fleet.StateAsync()).LastRecovery!;
        Assert.Equal(AnalysisCode.OutdatedPrimary, recovery.Code);
        Assert.Equal(
            Lost + 2,
            await fleet.Server(recovery.Successor!.Value).QueryAsync<int>($"SELECT COUNT(*) FROM {table}", Cancelled)
        );
    }

    [Fact(
        SkipUnless = nameof(VersionMatrixTests.RunsAll),
        SkipType = typeof(VersionMatrixTests),
        Skip = "Set HAM4DB_ALL_TESTS=1 to run it."
    )]
    public async Task One_that_is_writable_during_its_failover_makes_a_loss_possible()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = ServerFlavor.MariaDb, Layout = new([-1, 0, 0]) },
            cancellationToken: Cancelled
        );
        await fleet
            .Server(0)
            .ExecuteAsync(
                "SET GLOBAL rpl_semi_sync_master_timeout = 3600000, GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC",
                Cancelled
            );

        await ReturnDuringFailoverAsync(fleet, readOnly: false);

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Contains("was writable again", recovery.Plan!.Loss.Description, StringComparison.Ordinal);
    }

    private static async Task ReturnDuringFailoverAsync(Fleet fleet, bool readOnly)
    {
        var copy = await CopyAndWriteAsync(fleet);
        var table = $"{fleet.Topology.DemoSchema}.writes";
        // The replicas take long to apply this, which keeps the first failover waiting.
        await fleet
            .Server(0)
            .ExecuteAsync(
                $"SET binlog_format = STATEMENT; INSERT INTO {table} (id, token) VALUES (100, SLEEP(20 * @@read_only))",
                Cancelled
            );
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        fleet.Server(0).Kill();
        await fleet.WaitForAsync("the demotion", async () => (await fleet.StateAsync()).Demoted.Count > 0);
        copy.Restore();
        await fleet.Server(0).RestartAsync(readOnly, Cancelled);
    }

    private static async Task<DataCopy> CopyAndWriteAsync(Fleet fleet)
    {
        await WriteAsync(fleet, from: 0, count: 1);
        var copy = await DataCopy.TakeAsync(fleet.Server(0), Cancelled);
        await WriteAsync(fleet, from: 1, count: Lost);
        await fleet.WaitForAsync("the replicas have all rows", async () =>
            await RowsAsync(fleet.Server(1)) == Lost + 1 && await RowsAsync(fleet.Server(2)) == Lost + 1
        );
        var written = DateTimeOffset.UtcNow;
        await fleet.WaitForAsync("that is known", async () =>
            (await fleet.MembersAsync()).All(m => m.Snapshot.SeenAt > written)
        );
        return copy;

        Task<int> RowsAsync(DatabaseServer server) =>
            server.QueryAsync<int>($"SELECT COUNT(*) FROM {fleet.Topology.DemoSchema}.writes", Cancelled);
    }

    private static async Task WriteAsync(Fleet fleet, int from, int count)
    {
        for (var id = from; id < from + count; id++)
        {
            await fleet
                .Server(0)
                .ExecuteAsync(
                    $"INSERT INTO {fleet.Topology.DemoSchema}.writes (id, token) VALUES ({id}, 'row')",
                    Cancelled
                );
        }
    }

    private static async Task AssertKeptOutAsync(Fleet fleet)
    {
        await fleet.WaitForAsync("the old primary is kept out, and that is told", async () =>
            (await fleet.StateAsync()).Demoted is [{ IsInvalidated: true, Problem.Length: > 0 }]
        );
        Output.Write((await fleet.StateAsync()).Demoted[0].Problem);
        Assert.Equal(1, await fleet.Server(0).QueryAsync<int>("SELECT @@global.read_only", Cancelled));
        Assert.True((await fleet.MembersAsync()).Single(m => m.Key == fleet.Key(0)).Snapshot.Replication is null);
    }
}
