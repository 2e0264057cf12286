using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Monitoring;

namespace Ham4Db.Functions.Tests.Recovery;

public sealed class RejoinAccountTests
{
    /// <summary>The first rejoin may have come before an account was configured: then it is a replica already, and has none.</summary>
    [Theory]
    [InlineData("", "configured")]
    [InlineData("own", "own")]
    public async Task An_old_primary_that_was_pointed_without_an_account_is_told_one(string before, string after)
    {
        await using var host = await ApiHost.StartAsync(o =>
            o with
            {
                MySQLReplicationUser = "configured",
                MySQLReplicationPassword = "x",
            }
        );
        var keys = await host.AddClusterAsync("db");
        var (old, primary) = (host.Fleet[keys[0]], host.Fleet[keys[1]]);
        (old.Source, old.IsReadOnly, old.ReplicationUser, old.IsReceiving, old.IsApplying) = (
            keys[1],
            true,
            before,
            false,
            false
        );
        (primary.Source, primary.IsReadOnly) = (null, false);
        var clusterId = (await host.Store.GetClusterIdAsync(keys[0]))!;
        var state = new ClusterState
        {
            Epoch = 1,
            Demoted = [new DemotedInstance { Key = keys[0], RecoveryUid = "u" }],
        };
        Assert.True(await host.Store.States.TrySaveAsync(clusterId, state, null, ApiHost.Cancellation));

        var report = await host.Service<RejoinOldPrimary>()
            .RejoinAsync(
                new EpochTicket(clusterId, "u", 1),
                keys[0],
                keys[1],
                start: true,
                TimeSpan.Zero,
                ApiHost.Cancellation
            );

        Assert.Equal(("", after, true), (report.Problem, old.ReplicationUser, old.IsReceiving));
    }
}
