using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

/// <summary>What a failover does to the servers, on the oldest and the newest versions.</summary>
public sealed class VersionTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(13), InlineData(17), InlineData(18)]
    public async Task A_standby_takes_over(int version)
    {
        var hasSynchronizedSlots = version >= 17;
        await using var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Version = version,
                Layout = new TopologyLayout([-1, 0, 0]),
                UseSlots = true,
                SynchronousStandbyNames = "ANY 1 (n2, n3)",
                // One list for all servers: that of the next primary names its own slot.
                ExtraSettings = hasSynchronizedSlots ? ["synchronized_standby_slots = 'n2, n3'"] : [],
            }
        );
        if (hasSynchronizedSlots)
        {
            await lab.Topology.Primary.ExecuteAsync(
                $"GRANT SET, ALTER SYSTEM ON PARAMETER synchronized_standby_slots TO {DocumentedRights.User}",
                Cancelled
            );
        }
        await lab.Topology.Primary.ExecuteAsync("INSERT INTO writes VALUES (1, 'before')", Cancelled);
        await EngineLab.EventuallyAsync("all have it", async () =>
            (await lab.ProbeAsync(1)).ExecutedGtidSet == (await lab.ProbeAsync(0)).ExecutedGtidSet
            && (await lab.ProbeAsync(2)).ExecutedGtidSet == (await lab.ProbeAsync(0)).ExecutedGtidSet
        );
        var primary = await lab.ProbeAsync(0);
        Assert.Equal(
            (version, 2, 1),
            (
                int.Parse(primary.Version.Split('.')[0]),
                primary.SemiSync.ConnectedReplicas,
                primary.SemiSync.WaitForReplicaCount
            )
        );
        await using (var old = await lab.OpenAsync(0))
        {
            await using var client = await lab.ConnectAsync(
                0,
                PostgreSqlAccounts.AppUser,
                PostgreSqlAccounts.AppPassword
            );
            await old.SetReadOnlyAsync(readOnly: true, Cancelled);
            Assert.Equal(1, (await old.KillClientConnectionsAsync(Cancelled)).Ended);
        }

        lab.Topology.Primary.Kill();
        await using var candidate = await lab.OpenAsync(1);
        await using var sibling = await lab.OpenAsync(2);
        await Task.WhenAll(candidate.StopReceiverAsync(Cancelled), sibling.StopReceiverAsync(Cancelled));
        Assert.True(await candidate.WaitForRelayLogAppliedAsync(TimeSpan.FromSeconds(20), Cancelled));
        await candidate.ResetReplicationAsync(Cancelled);
        candidate.ExpectReplicas([lab.Key(2), lab.Key(0)]);
        await candidate.SetSemiSyncSourceAsync(enabled: true, Cancelled);
        await candidate.SetReadOnlyAsync(readOnly: false, Cancelled);
        await sibling.RepointAsync(lab.Key(1), new RepointOptions(), Cancelled);
        await sibling.StartReplicationAsync(Cancelled);
        await lab.Topology.Nodes[1].ExecuteAsync("INSERT INTO writes VALUES (2, 'after')", Cancelled);
        await EngineLab.EventuallyAsync("the sibling has it", async () =>
            await lab.Topology.Nodes[2].QueryAsync<long>("SELECT count(*) FROM writes", Cancelled) == 2
        );

        var successor = await lab.ProbeAsync(1);
        Assert.Equal((false, 2u), (successor.IsReadOnly, WalSet.Parse(successor.ExecutedGtidSet).Timeline));
        Assert.Equal(
            "ANY 1 (\"n3\", \"n1\")",
            await lab.Topology.Nodes[1].QueryAsync<string>("SHOW synchronous_standby_names", Cancelled)
        );
        if (hasSynchronizedSlots)
        {
            Assert.Equal(
                "n3",
                await lab.Topology.Nodes[1].QueryAsync<string>("SHOW synchronized_standby_slots", Cancelled)
            );
        }
    }
}
