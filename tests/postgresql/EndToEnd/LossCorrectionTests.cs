using Ham4Db.Core.Planning;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>The loss verdict after an old primary without an agent has returned.</summary>
public sealed class LossCorrectionTests
{
    private static readonly PostgreSqlTopologyOptions Servers = new() { Layout = new TopologyLayout([-1, 0]) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(false, LossVerdict.Possible), InlineData(true, LossVerdict.Known)]
    public async Task A_client_commit_makes_the_loss_known_and_the_fence_does_not(bool writes, LossVerdict verdict)
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Servers with
            {
                ExtraSettings = ["autovacuum = off"],
            },
            options => options with { InstancePollSeconds = 60 }
        );
        var (primary, standby) = (fleet.Topology.Primary, fleet.Topology.Nodes[1]);
        await primary.RunAsync("INSERT INTO writes VALUES (1, 'replicated')");
        await standby.WaitForRowAsync(1);
        if (writes)
        {
            await standby.BreakLoginAsync();
            await primary.RunAsync("INSERT INTO writes VALUES (2, 'lost')");
        }

        primary.Kill();
        await fleet.WaitForRecoveryAsync();
        await primary.StartAsync(Cancelled);

        await fleet.WaitForAsync("the old primary was examined", async () =>
            (await fleet.StateAsync()).Demoted is [{ IsInvalidated: true }]
        );
        var loss = (await fleet.StateAsync()).LastRecovery!.Plan!.Loss;
        Assert.Equal(verdict, loss.Verdict);
        Assert.Equal(writes ? "At least 1 transaction" : null, loss.Correction);
    }
}
