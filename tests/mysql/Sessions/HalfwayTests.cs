using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Tests.Support;
using Ham4Db.Topologies;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

/// <summary>A source that dies while it sends a transaction.</summary>
public sealed class HalfwayTests
{
    // MySQL waits a minute for the rest.
    private static readonly TimeSpan Quick = TimeSpan.FromSeconds(20);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb, true)]
    [InlineData(Flavor.MySql, true)]
    [InlineData(Flavor.MySql, false)]
    [InlineData(Flavor.MySql57, true)]
    public async Task A_replica_that_has_half_a_transaction_is_promoted_at_once_with_all_whole_ones(
        Flavor flavor,
        bool useGtid
    )
    {
        await using var lab = await Lab.StartAsync(flavor, semiSync: false, useGtid: useGtid);
        await using var source = await DieHalfwayAsync(lab, lab.Replica);
        await using var session = await lab.SessionAsync(lab.Replica);

        var watch = Stopwatch.StartNew();
        await session.StopReceiverAsync(Token);
        Assert.True(await session.WaitForRelayLogAppliedAsync(Quick, Token));
        await session.StopReplicationAsync(Token);
        await session.ResetReplicationAsync(Token);
        await session.SetReadOnlyAsync(readOnly: false, Token);
        TestContext.Current.TestOutputHelper?.WriteLine($"{flavor}, GTID {useGtid}: {watch.ElapsedMilliseconds} ms");

        Assert.True(watch.Elapsed < Quick, $"{watch.Elapsed}");
        Assert.True(await lab.ProbeAsync(lab.Replica) is { IsReadOnly: false, IsReplica: false, Replication: null });
        await lab.WriteAsync(lab.Replica);
        Assert.Equal(4, await lab.RowsAsync(lab.Replica));
    }

    [Fact]
    public async Task An_account_with_SYSTEM_USER_ends_what_is_left_of_half_a_transaction_soon()
    {
        await using var lab = await Lab.StartAsync(Flavor.MySql, semiSync: false);
        await using var source = await DieHalfwayAsync(lab, lab.Replica);
        await lab.Replica.ExecuteAsync(
            $"SET GLOBAL super_read_only = OFF; SET sql_log_bin = 0; GRANT SYSTEM_USER ON *.* TO '{lab.Topology.ManagerUser}'@'%'; SET GLOBAL super_read_only = ON",
            Token
        );

        await using (var session = await lab.SessionAsync(lab.Replica))
        {
            await session.ResetReplicationAsync(Token);
            await session.SetReadOnlyAsync(readOnly: false, Token);
        }

        await Lab.EventuallyAsync(
            "the server itself has no source any more",
            async () => (await lab.Replica.QueryRowsAsync("SHOW REPLICA STATUS", Token)).Count == 0,
            seconds: 30
        );
        await Lab.EventuallyAsync("its setting is as it was", async () =>
            await lab.Replica.QueryAsync<long>("SELECT @@global.rpl_stop_replica_timeout", Token) > 2
        );
        Assert.Equal(0, await lab.Replica.QueryAsync<int>("SELECT COUNT(*) FROM information_schema.INNODB_TRX", Token));
    }

    [Fact]
    public async Task What_a_manager_left_that_died_right_after_a_promotion_is_ended_by_the_next_probe()
    {
        await using var lab = await Lab.StartAsync(Flavor.MySql, semiSync: false);
        await using var source = await DieHalfwayAsync(lab, lab.Replica);
        await lab.Replica.ExecuteAsync(
            $"SET GLOBAL super_read_only = OFF; SET sql_log_bin = 0; GRANT SYSTEM_USER ON *.* TO '{lab.Topology.ManagerUser}'@'%'; STOP REPLICA IO_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'no-source.invalid'; SET GLOBAL read_only = OFF",
            Token
        );

        Assert.Null((await lab.ProbeAsync(lab.Replica)).Replication);

        await Lab.EventuallyAsync(
            "the server itself has no source any more",
            async () => (await lab.Replica.QueryRowsAsync("SHOW REPLICA STATUS", Token)).Count == 0,
            seconds: 30
        );
    }

    [Fact]
    public async Task A_replica_that_has_half_a_transaction_follows_another_source_at_once()
    {
        await using var lab = await Lab.StartAsync(Flavor.MySql, servers: 3, semiSync: false);
        await using var source = await DieHalfwayAsync(lab, lab.Replica, lab.OtherReplica);
        await using var promoted = await lab.SessionAsync(lab.OtherReplica);
        await promoted.StopReplicationAsync(Token);
        await promoted.ResetReplicationAsync(Token);
        await promoted.SetReadOnlyAsync(readOnly: false, Token);
        await using var follower = await lab.SessionAsync(lab.Replica);

        var watch = Stopwatch.StartNew();
        await follower.StopReplicationAsync(Token);
        await follower.RepointAsync(Lab.Key(lab.OtherReplica), new RepointOptions(), Token);
        await follower.StartReplicationAsync(Token);

        Assert.True(watch.Elapsed < Quick, $"{watch.Elapsed}");
        await lab.WriteAsync(lab.OtherReplica);
        await Lab.EventuallyAsync("the row arrives", async () => await lab.RowsAsync(lab.Replica) == 4);
        await Task.Delay(Lab.Second, Token);
        Assert.True((await lab.ProbeAsync(lab.Replica)).Replication is { IsRunning: true, ApplierErrorNumber: 0 });
    }

    [Fact]
    public async Task Without_GTIDs_it_follows_another_source_soon_if_the_account_has_SYSTEM_USER()
    {
        await using var lab = await Lab.StartAsync(Flavor.MySql, servers: 3, semiSync: false, useGtid: false);
        await lab.Primary.ExecuteAsync($"GRANT SYSTEM_USER ON *.* TO '{lab.Topology.ManagerUser}'@'%'", Token);
        await using var source = await DieHalfwayAsync(lab, lab.Replica, lab.OtherReplica);
        await using var promoted = await lab.SessionAsync(lab.OtherReplica);
        Assert.True(await promoted.WaitForRelayLogAppliedAsync(Quick, Token));
        await promoted.ResetReplicationAsync(Token);
        await promoted.SetReadOnlyAsync(readOnly: false, Token);
        var how = new RepointOptions { Position = (await promoted.ProbeAsync(Token)).BinlogPosition };
        await using var follower = await lab.SessionAsync(lab.Replica);
        Assert.True(await follower.WaitForRelayLogAppliedAsync(Quick, Token));

        var watch = Stopwatch.StartNew();
        await follower.StopReplicationAsync(Token);
        await follower.RepointAsync(Lab.Key(lab.OtherReplica), how, Token);
        await follower.StartReplicationAsync(Token);

        Assert.True(watch.Elapsed < Quick, $"{watch.Elapsed}");
        await lab.WriteAsync(lab.OtherReplica);
        await Lab.EventuallyAsync("the row arrives", async () => await lab.RowsAsync(lab.Replica) == 4);
        Assert.Equal(
            0,
            await lab.Replica.QueryAsync<int>($"SELECT COUNT(*) FROM {lab.Topology.DemoSchema}.large", Token)
        );
    }

    /// <summary>Three whole transactions, and the first half of a fourth.</summary>
    private static async Task<DyingSource> DieHalfwayAsync(Lab lab, params DatabaseServer[] replicas)
    {
        var source = new DyingSource(lab.Primary);
        await lab.Primary.ExecuteAsync(
            $"CREATE TABLE {lab.Topology.DemoSchema}.large (id INT PRIMARY KEY, text LONGTEXT)",
            Token
        );
        foreach (var replica in replicas)
        {
            await source.FollowAsync(replica, Token);
        }
        for (var i = 0; i < 3; i++)
        {
            await lab.WriteAsync(lab.Primary);
        }
        foreach (var replica in replicas)
        {
            await Lab.EventuallyAsync("all rows arrive", async () => await lab.RowsAsync(replica) == 3);
        }
        source.DieAfter(150_000 * replicas.Length);
        var inserts = string.Join(
            "; ",
            Enumerable
                .Range(0, 10)
                .Select(id => $"INSERT INTO {lab.Topology.DemoSchema}.large VALUES ({id}, REPEAT('x', 50000))")
        );
        await lab.Primary.ExecuteAsync($"BEGIN; {inserts}; COMMIT", Token);
        await Lab.EventuallyAsync("the source has died halfway", () => Task.FromResult(source.IsDead));
        lab.Primary.Kill();
        foreach (var replica in replicas)
        {
            await Lab.EventuallyAsync("the replica has noticed", async () =>
                (await lab.ProbeAsync(replica)).Replication!.Receiver != ReplicationThreadState.Running
            );
        }
        return source;
    }
}
