using Ham4Db.Core.Model;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

public sealed class KeptRelayLogTests
{
    private const int Rows = 5;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(ServerFlavor.MariaDb), InlineData(ServerFlavor.MySql)]
    public async Task What_only_a_broken_replica_has_received_outlives_the_failover(ServerFlavor flavor)
    {
        var topology = new TopologyOptions
        {
            Flavor = flavor,
            Layout = TopologyLayout.ThreeNodes,
            SemiSync = false,
        };
        await using var fleet = await Fleet.StartAsync(topology, o => o with { InstancePollSeconds = 1 }, Cancelled);
        var table = $"{fleet.Topology.DemoSchema}.writes";
        // Server 1 stands at a duplicate row; server 2 was stopped for a backup.
        var (open, close) =
            flavor == ServerFlavor.MySql
                ? ("SET GLOBAL super_read_only = OFF; ", "; SET GLOBAL super_read_only = ON")
                : ("", "");
        await fleet
            .Server(1)
            .ExecuteAsync(
                $"{open}SET sql_log_bin = 0; INSERT INTO {table} (id, token) VALUES (1, 'stray'){close}",
                Cancelled
            );
        await fleet.Server(2).StopReceiverAsync();
        await fleet.Topology.Primary.ExecuteAsync($"INSERT INTO {table} (id, token) VALUES (1, 'stray')", Cancelled);
        for (var id = 2; id <= Rows; id++)
        {
            await fleet.Topology.Primary.ExecuteAsync(
                $"INSERT INTO {table} (id, token) VALUES ({id}, 'only there')",
                Cancelled
            );
        }
        await fleet.WaitForAsync("the broken replica has received them", async () =>
            (await fleet.MembersAsync()).Single(m => m.Key == fleet.Key(1)).Snapshot.Replication
                is { Applier: ReplicationThreadState.Stopped, ApplierErrorNumber: not 0 } status
            && status.Read.CompareTo(status.Executed) > 0
        );

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal(RecoveryStatus.Succeeded, recovery.Status);
        Assert.Contains(
            "its relay log may be the only place",
            string.Join(' ', recovery.Errors),
            StringComparison.Ordinal
        );
        Assert.Equal(fleet.Key(2), recovery.Successor);
        Assert.Equal([fleet.Key(1)], recovery.LostReplicas);

        // What a person does then.
        await fleet.Server(1).ExecuteAsync($"{open}SET sql_log_bin = 0; DELETE FROM {table}{close}", Cancelled);
        await fleet
            .Server(1)
            .ExecuteAsync($"START {(flavor == ServerFlavor.MySql ? "REPLICA" : "SLAVE")} SQL_THREAD", Cancelled);
        await fleet.WaitForAsync("all that it had received is applied", async () =>
            await fleet.Server(1).QueryAsync<int>($"SELECT COUNT(*) FROM {table}", Cancelled) == Rows
        );
    }
}
