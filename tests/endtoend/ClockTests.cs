using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Somebody sets the clock of the service's machine by an hour while it watches databases.</summary>
public sealed class ClockTests
{
    private static readonly TimeSpan LongEnough = TimeSpan.FromSeconds(8);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(1), LongData(-1)]
    public async Task No_failover_begins_because_of_it_and_a_dead_primary_is_answered_as_quickly_as_ever(int hours)
    {
        var clock = new JumpingClock();
        var topology = new TopologyOptions { Flavor = ServerFlavor.MariaDb, Layout = TopologyLayout.ThreeNodes };
        await using var fleet = await Fleet.StartAsync(
            services => services.AddSingleton<TimeProvider>(clock),
            topology,
            o => o with { InstancePollSeconds = 1 },
            Cancelled
        );
        await using var checker = new WritableChecker(fleet.Topology.Servers);

        using var api = new FleetApi(fleet);
        await api.OkAsync($"begin-downtime/{api.Path(2)}/me/disk/30m");

        clock.Jump(TimeSpan.FromHours(hours));
        await fleet.AssertNoRecoveryAsync(LongEnough);
        // It was to end at a time of the clock, which has passed or is farther away now.
        Assert.Equal(hours < 0, (await api.InstanceAsync(2)).GetProperty("IsDowntimed").GetBoolean());
        Assert.All(await fleet.MembersAsync(), member => Assert.True(member.IsLastCheckValid));
        var heartbeat = await fleet.Store.Heartbeats.FindAsync(fleet.ClusterId, Cancelled);
        Assert.InRange((clock.GetUtcNow() - heartbeat!.At).TotalSeconds, 0, 5);

        clock.Jump(TimeSpan.FromHours(hours));
        fleet.Topology.Primary.Kill();
        var start = RunClock.Now;
        var recovery = await fleet.WaitForRecoveryAsync();
        Output.Write($"It took {(RunClock.Now - start).TotalSeconds:F1} s.");
        await fleet.AssertSucceededAsync(recovery);
        Assert.InRange((clock.GetUtcNow() - recovery.EndedAt!.Value).TotalSeconds, 0, 30);
        await checker.StopAsync();
        Assert.Equal(1, checker.MaxSimultaneouslyWritable);
    }
}
