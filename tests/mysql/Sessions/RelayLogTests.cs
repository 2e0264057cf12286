using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Tests.Support;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

/// <summary>A relay log with the only copy of a transaction is not deleted.</summary>
public sealed class RelayLogTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_compressed_transaction_of_more_than_a_page_of_events_is_waited_for()
    {
        const int Rows = 6000;
        await using var lab = await Lab.StartAsync(
            Flavor.MySql,
            semiSync: false,
            settings: ["binlog-transaction-compression=ON"]
        );
        await lab.Replica.ExecuteAsync("STOP REPLICA SQL_THREAD", Token);
        var inserts = Enumerable
            .Range(1, Rows)
            .Select(id => $"INSERT INTO {lab.Topology.DemoSchema}.writes (id, token) VALUES ({id}, 'import')");
        await lab.Primary.ExecuteAsync($"BEGIN; {string.Join("; ", inserts)}; COMMIT", Token);
        await KillPrimaryOnceReceivedAsync(lab);
        await using var session = await lab.SessionAsync(lab.Replica);

        await using (var reader = await lab.Replica.OpenAsync(Token))
        {
            await using var hold = new MySqlConnector.MySqlCommand(
                $"LOCK TABLES {lab.Topology.DemoSchema}.writes READ",
                reader
            );
            await hold.ExecuteNonQueryAsync(Token);
            await session.StopReceiverAsync(Token);
            Assert.False(await session.WaitForRelayLogAppliedAsync(Lab.Second, Token));
        }

        Assert.True(await session.WaitForRelayLogAppliedAsync(Lab.Second * 60, Token));
        await session.ResetReplicationAsync(Token);
        Assert.Equal(Rows, await lab.RowsAsync(lab.Replica));
    }

    [Theory]
    [InlineData(Flavor.MariaDb, true)]
    [InlineData(Flavor.MariaDb, false)]
    [InlineData(Flavor.MySql, true)]
    public async Task Nothing_deletes_the_only_copy(Flavor flavor, bool useGtid)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 3, semiSync: false, useGtid: useGtid);
        await lab.OtherReplica.ExecuteAsync($"STOP {Replica(flavor)}", Token);
        await lab.Replica.ExecuteAsync($"STOP {Replica(flavor)} SQL_THREAD", Token);
        await lab.WriteAsync(lab.Primary);
        await KillPrimaryOnceReceivedAsync(lab);
        await using var session = await lab.SessionAsync(lab.Replica);

        await AssertRefusedAsync(session.ResetReplicationAsync(Token));
        await AssertRefusedAsync(session.RepointAsync(Lab.Key(lab.OtherReplica), new RepointOptions(), Token));
        await AssertRefusedAsync(session.DetachAsync(Token));
        if (flavor == Flavor.MariaDb && useGtid)
        {
            await AssertRefusedAsync(session.StartReplicationAsync(Token));
            await session.Binlog.SetGtidPositioningAsync(enabled: false, Token);
        }

        await lab.Replica.ExecuteAsync($"START {Replica(flavor)} SQL_THREAD", Token);
        Assert.True(await session.WaitForRelayLogAppliedAsync(Lab.Second * 30, Token));
        await session.ResetReplicationAsync(Token);
        Assert.Equal(1, await lab.RowsAsync(lab.Replica));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_restarted_MariaDB_replica_keeps_its_relay_log_until_another_server_has_the_transactions(
        bool hasCopy
    )
    {
        await using var lab = await Lab.StartAsync(
            Flavor.MariaDb,
            servers: 3,
            semiSync: false,
            settings: ["skip-slave-start"]
        );
        await lab.WriteAsync(lab.Primary);
        await Lab.EventuallyAsync("the first row is applied", async () =>
            await lab.RowsAsync(lab.Replica) + await lab.RowsAsync(lab.OtherReplica) == 2
        );
        await lab.OtherReplica.ExecuteAsync(hasCopy ? "DO 0" : "STOP SLAVE", Token);
        await lab.Replica.ExecuteAsync("STOP SLAVE SQL_THREAD", Token);
        await lab.WriteAsync(lab.Primary);
        await Lab.EventuallyAsync("the sibling is as intended", async () =>
            await lab.RowsAsync(lab.OtherReplica) == (hasCopy ? 2 : 1)
        );
        await KillPrimaryOnceReceivedAsync(lab);
        lab.Replica.Kill();
        await lab.Replica.RestartAsync(cancellationToken: Token);
        await using var session = await lab.SessionAsync(lab.Replica);

        await AssertRefusedAsync(session.ResetReplicationAsync(Token));
        await Assert.ThrowsAsync<InstanceOperationException>(() =>
            session.WaitForRelayLogAppliedAsync(Lab.Second, Token)
        );
        var move = session.RepointAsync(Lab.Key(lab.OtherReplica), new RepointOptions(), Token);
        if (!hasCopy)
        {
            await AssertRefusedAsync(move);
            return;
        }

        await move;
        await session.StartReplicationAsync(Token);
        await Lab.EventuallyAsync("the row is fetched again", async () => await lab.RowsAsync(lab.Replica) == 2);
    }

    [Fact]
    public async Task A_restarted_MariaDB_replica_that_had_applied_everything_can_be_promoted()
    {
        await using var lab = await Lab.StartAsync(Flavor.MariaDb, semiSync: false, settings: ["skip-slave-start"]);
        await lab.WriteAsync(lab.Primary);
        await Lab.EventuallyAsync("the row is applied", async () => await lab.RowsAsync(lab.Replica) == 1);
        lab.Primary.Kill();
        await lab.Replica.StopAsync(Token);
        await lab.Replica.RestartAsync(cancellationToken: Token);
        await using var session = await lab.SessionAsync(lab.Replica);

        Assert.True(await session.WaitForRelayLogAppliedAsync(Lab.Second, Token));
        await session.ResetReplicationAsync(Token);
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_replica_is_moved_to_a_source_that_has_its_unapplied_transactions(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 3, semiSync: false);
        await lab.Replica.ExecuteAsync($"STOP {Replica(flavor)} SQL_THREAD", Token);
        await lab.WriteAsync(lab.Primary);
        await Lab.EventuallyAsync("the sibling has the row", async () => await lab.RowsAsync(lab.OtherReplica) == 1);
        await KillPrimaryOnceReceivedAsync(lab);
        await using var session = await lab.SessionAsync(lab.Replica);

        await session.RepointAsync(Lab.Key(lab.OtherReplica), new RepointOptions(), Token);
        await session.StartReplicationAsync(Token);

        await Lab.EventuallyAsync("the row is fetched again", async () => await lab.RowsAsync(lab.Replica) == 1);
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task Clients_that_the_account_cannot_see_are_not_reported_as_gone(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 1, semiSync: false);
        await lab.Primary.ExecuteAsync("REVOKE PROCESS ON *.* FROM 'ham4db'@'%'", Token);
        await using var session = await lab.SessionAsync(lab.Primary);

        var clients = await session.KillClientConnectionsAsync(Token);

        Assert.Contains("PROCESS", Assert.Single(clients.Left), StringComparison.Ordinal);
    }

    private static string Replica(Flavor flavor) => flavor == Flavor.MariaDb ? "SLAVE" : "REPLICA";

    private static async Task AssertRefusedAsync(Task change)
    {
        var refusal = await Assert.ThrowsAsync<InstanceOperationException>(() => change);
        Assert.Contains("would delete the relay log", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task KillPrimaryOnceReceivedAsync(Lab lab)
    {
        var end = (await lab.ProbeAsync(lab.Primary)).BinlogPosition;
        await Lab.EventuallyAsync("everything is received", async () =>
            (await lab.ProbeAsync(lab.Replica)).Replication!.Read == end
        );
        lab.Primary.Kill();
    }
}
