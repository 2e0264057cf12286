using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Durability.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Tests.Webhooks.Fixtures;
using ServerFlavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Durability.Tests;

/// <summary>A manager that is killed between a recovery and its webhooks sends them when it is back, with the id that they had.</summary>
public sealed class WebhookKillTests
{
    private static readonly (string When, Boundary Boundary, int Requests)[] Deaths =
    [
        ("decided and on its way to nobody", new(IsBefore: false, 1, "decide close"), 1),
        ("on its way, and not known to be", new(IsBefore: false, 1, "write webhook queued"), 1),
        ("about to be sent", new(IsBefore: false, 1, "write webhook moved"), 1),
        ("arrived, and not known to have", new(IsBefore: true, 1, "write webhook delivered"), 2),
    ];

    [Fact]
    public async Task A_takeover_is_told_wherever_the_manager_was_killed_after_it()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var rig = await Rig.StartAsync(ServerFlavor.MariaDb, configure: o => o with { Webhooks =
                [
                    new WebhookEndpoint
                    {
                        Name = "ops",
                        Url = receiver.Url,
                        Events = ["post-failover"],
                        TimeoutSeconds = 10,
                    },
                ] });
        var deaths = LongMatrix.IsWanted ? Deaths : [Deaths[0], Deaths[^1]];
        foreach (var (round, (when, boundary, requests)) in deaths.Index())
        {
            var earlier = receiver.All.Count;
            await rig.KillAtAsync(boundary);
            rig.Manager.Recover(await rig.TakeoverAsync());
            await rig.UntilAsync($"the manager was killed: {when}", () => Task.FromResult(rig.Deaths == round + 1));
            await rig.UntilAsync($"all was told: {when}", async () =>
                receiver.All.Count >= earlier + requests
                && await rig.StateAsync() is { ActiveRecovery: null, Outbox.Count: 0 }
                && !await rig
                    .Store.Deliveries.ListQueuedAsync(CancellationToken.None)
                    .AnyAsync(TestContext.Current.CancellationToken)
            );

            var (recoveries, told) = (await rig.RecoveriesAsync(), receiver.All.Skip(earlier).ToList());
            Assert.Equal(round + 1, recoveries.Count);
            var (uid, successor) = (recoveries[0].Uid, recoveries[0].Successor!.Value);
            Assert.Equal([$"{uid}-post-graceful-takeover"], told.Select(r => r.Id).Distinct());
            // What was written down may be on its way before the process that wrote it is gone: then it comes twice, under one id.
            Assert.InRange(told.Count, requests, 2);
            Assert.Equal(successor.Port, told[0].Data.GetProperty("successorPort").GetInt32());
            var step = Assert.Single(await rig.Store.Steps.ListAsync(uid, CancellationToken.None), s => s.IsDelivery);
            Assert.Equal((true, ""), (step.EndedAt is not null, step.Error));
            await rig.UntilAsync("all are seen to replicate from the successor", async () =>
                await rig.PrimaryAsync() == successor
                && (await rig.Store.Members.ListAsync(rig.ClusterId, CancellationToken.None)).All(m =>
                    m.Key == successor
                    || (m.Snapshot.Replication is { IsRunning: true } status && status.Source == successor)
                )
            );
        }
    }
}
