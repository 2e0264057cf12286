using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies.OpenGauss;
using Ham4Db.Topologies.PostgreSql;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Engines.OpenGauss.Tests.EndToEnd;

/// <summary>Managers that know nothing of each other, stand still, or end in the middle of a recovery.</summary>
public sealed class ManagerTests
{
    private static readonly PostgreSqlTopologyOptions Three = new()
    {
        Layout = new([-1, 0, 0]),
        SynchronousStandbyNames = "*",
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Managers_with_separate_stores_and_different_candidates_promote_one_primary()
    {
        await using var fleet = await OpenGaussFleet.StartAsync(Three, configure: options =>
            options with
            {
                PromotionIgnoreHostnameFilters = ["127.0.0.12"],
            }
        );
        await using var other = new OtherManager(fleet, shunned: 2);
        await other.StartAsync();
        fleet.Topology.HoldFailovers(true);
        // A manager that finds the standbys locked already does not begin, so the slower one gets time.
        OpenGaussTopology.DelayLock(fleet.Topology.Nodes[1], seconds: 3);
        OpenGaussTopology.DelayLock(fleet.Topology.Nodes[2], seconds: 3);
        // In order, so that both standbys have all of the log and either may be promoted.
        await fleet.Topology.Primary.StopAsync(Cancelled);
        await fleet.WaitForAsync("both recover, and one promotes", async () =>
            (await fleet.StateAsync()).Epoch > 0
            && (await other.StateAsync()).Epoch > 0
            && fleet.Topology.ToldToFailOver().Count > 0
        );
        await Task.Delay(TimeSpan.FromSeconds(2), Cancelled);
        fleet.Topology.HoldFailovers(false);
        RecoveryRecord[] both =
        [
            await fleet.WaitForRecoveryAsync(OpenGaussFleet.Generous),
            await other.WaitForRecoveryAsync(OpenGaussFleet.Generous),
        ];
        var promoted = Assert.Single(fleet.Topology.ToldToFailOver());
        Assert.Single(both, recovery => recovery.Status == RecoveryStatus.Succeeded);
        await fleet.WaitForSourceAsync(3 - promoted, promoted);
    }

    [LongFact]
    public async Task A_manager_whose_store_is_behind_the_agents_catches_up_with_their_epoch()
    {
        const long Epoch = 50;
        await using var fleet = await OpenGaussFleet.StartAsync(Three);
        var agent = fleet.Services.GetRequiredService<EngineRegistry>().For(DatabaseEngine.OpenGauss).Control!;
        var earlier = new ControlOrder("of-an-earlier-store", Epoch, StartRole.Standby, Source: null);

        await agent.RunAsync(fleet.Key(2), InstanceCommand.Start, earlier, Cancelled);

        await fleet.WaitForAsync("the epoch is the agent's", async () => (await fleet.StateAsync()).Epoch >= Epoch);
        Assert.Empty((await fleet.HandOverAsync(2)).Errors);
        Assert.True((await fleet.StateAsync()).LastRecovery!.Epoch > Epoch);
    }

    [Fact]
    public async Task A_manager_that_falls_silent_loses_the_lock_and_its_word_but_a_promotion_under_way_keeps_others_out()
    {
        await using var fleet = await OpenGaussFleet.StartAsync(Three, configure: options =>
            options with
            {
                RecoverMasterClusterFilters = [],
            }
        );
        fleet.Topology.Primary.Kill();
        await using var silent = await OpenAsync(fleet, 1, "silent", seconds: 2);
        Assert.True(await silent.TryLockAsync("ham4db", TimeSpan.Zero, Cancelled));
        await using var next = await OpenAsync(fleet, 1, "next", seconds: 60);
        Assert.True(await next.TryLockAsync("ham4db", OpenGaussFleet.Generous, Cancelled));
        Assert.Contains(
            "lease has expired",
            (
                await Assert.ThrowsAsync<InstanceOperationException>(() => silent.SetReadOnlyAsync(false, Cancelled))
            ).Message,
            StringComparison.Ordinal
        );
        Assert.Empty(fleet.Topology.ToldToFailOver());

        fleet.Topology.HoldFailovers(true);
        var promoting = next.SetReadOnlyAsync(false, Cancelled);
        await fleet.WaitForAsync("the promotion has begun", () =>
            Task.FromResult(fleet.Topology.ToldToFailOver().Count > 0)
        );
        await using var third = await OpenAsync(fleet, 2, "third", seconds: 60);
        Assert.False(await third.TryLockAsync("ham4db", TimeSpan.Zero, Cancelled));
        fleet.Topology.HoldFailovers(false);
        await promoting;
        Assert.True(await third.TryLockAsync("ham4db", TimeSpan.Zero, Cancelled));
    }

    [LongFact]
    public async Task A_manager_that_ends_during_a_promotion_goes_on_with_the_same_candidate_and_recovers_a_second_failure()
    {
        await using var fleet = await OpenGaussFleet.StartAsync(Three, configure: options =>
            options with
            {
                OpenGaussRebuildOldPrimary = true,
                RecoveryPeriodBlockSeconds = 1,
            }
        );
        await using var writer = fleet.StartWriter();
        await writer.WaitForAsync(w => w.Id > 50, Cancelled);
        fleet.Topology.HoldFailovers(true);
        fleet.Topology.Primary.Kill();
        await fleet.WaitForAsync("the promotion has begun", () =>
            Task.FromResult(fleet.Topology.ToldToFailOver().Count > 0)
        );
        await fleet.RestartHostAsync();
        await Task.Delay(TimeSpan.FromSeconds(2), Cancelled);
        fleet.Topology.HoldFailovers(false);
        var second = fleet.Node(await fleet.WaitForSuccessorAsync());
        Assert.Equal([second], fleet.Topology.ToldToFailOver());
        await fleet.WaitForRejoinAsync(0, second);

        // The manager that finds this one dead has never seen whom the standbys followed.
        await fleet.RestartHostAsync(whileStopped: () => Task.Run(fleet.Topology.Nodes[second].Kill, Cancelled));
        await fleet.WaitForAsync("the second was recovered", async () =>
            (await fleet.StateAsync()).LastRecovery?.Failed == fleet.Key(second)
        );
        var third = fleet.Node(await fleet.WaitForSuccessorAsync());
        await writer.StopAsync();
        Assert.Empty(await writer.VerifyNoneLostAsync(fleet.Topology.Nodes[third], Cancelled));
    }

    private static async Task<IInstanceSession> OpenAsync(OpenGaussFleet fleet, int node, string uid, int seconds)
    {
        var session = await fleet
            .Services.GetRequiredService<EngineRegistry>()
            .For(fleet.Key(node))
            .OpenSessionAsync(fleet.Key(node), OpenGaussFleet.Generous, Cancelled);
        session.ActFor(uid, epoch: 1);
        await session.LimitSilenceAsync(TimeSpan.FromSeconds(seconds), Cancelled);
        return session;
    }
}
