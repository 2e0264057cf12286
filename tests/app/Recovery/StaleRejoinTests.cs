using Ham4Db.Core.Model;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Monitoring;

namespace Ham4Db.Functions.Tests.Recovery;

/// <summary>Between the look that asks for a rejoin and the rejoin, another manager hands the role over.</summary>
public sealed class StaleRejoinTests
{
    [Theory]
    [InlineData(false, "another operator may have promoted it")]
    [InlineData(true, "is no longer a primary")]
    public async Task A_demoted_instance_that_was_promoted_meanwhile_stays_the_primary(
        bool hasFormerFollowed,
        string reason
    )
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db");
        var ticket = await DemoteAsync(host, keys[1]);
        var (former, promoted) = (host.Fleet[keys[0]], host.Fleet[keys[1]]);
        (promoted.Source, promoted.IsReadOnly, former.IsReadOnly) = (null, false, true);
        if (hasFormerFollowed)
        {
            (former.Source, former.IsReceiving, former.IsApplying) = (promoted.Key, true, true);
        }

        var report = await host.Service<RejoinOldPrimary>()
            .RejoinAsync(ticket, promoted.Key, former.Key, start: true, TimeSpan.Zero, ApiHost.Cancellation);

        Assert.Equal((null, false), (promoted.Source, promoted.IsReadOnly));
        Assert.Contains(reason, report.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_is_not_pointed_at_a_primary_that_follows_another_meanwhile()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db");
        var ticket = await DemoteAsync(host, keys[0]);

        var report = await host.Service<RejoinReplica>()
            .RunAsync(new RejoinRequest(ticket, keys[2], keys[1]) { IsReplica = true }, ApiHost.Cancellation);

        Assert.Equal(keys[0], host.Fleet[keys[2]].Source);
        Assert.Contains("is no longer a primary", report.Problem, StringComparison.Ordinal);
    }

    private static async Task<EpochTicket> DemoteAsync(ApiHost host, InstanceKey key)
    {
        var clusterId = (await host.Store.GetClusterIdAsync(key))!;
        var state = new ClusterState { Epoch = 1, Demoted = [new DemotedInstance { Key = key, RecoveryUid = "u" }] };
        Assert.True(await host.Store.States.TrySaveAsync(clusterId, state, null, ApiHost.Cancellation));
        return new EpochTicket(clusterId, "u", 1);
    }
}
