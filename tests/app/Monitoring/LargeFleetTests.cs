using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Functions.Tests.Monitoring;

/// <summary>How a manager shares its processor among many clusters.</summary>
public sealed class LargeFleetTests
{
    [Theory]
    [InlineData(250, 50, 2, 250)]
    [InlineData(250, 51, 2, 500)]
    [InlineData(250, 101, 2, 1000)]
    [InlineData(250, 100_000, 2, 1000)]
    [InlineData(250, 200, 8, 250)]
    [InlineData(700, 2000, 2, 1000)]
    public void Primaries_are_pinged_less_often_only_beyond_a_hundred_pings_a_second_and_core(
        int configured,
        int clusters,
        int cores,
        int expected
    ) =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(expected),
            PingInterval.For(TimeSpan.FromMilliseconds(configured), clusters, cores)
        );

    [Theory, InlineData(1, 1), InlineData(64, 1), InlineData(200, 4), InlineData(2000, 32)]
    public void Clusters_share_moments_within_the_tick(int clusters, int expected)
    {
        var moments = Enumerable
            .Range(0, clusters)
            .Select(i => new TickMoments(clusters).Of($"cluster-{i}"))
            .Distinct()
            .ToList();
        Assert.Equal((expected, TimeSpan.Zero), (moments.Count, moments.Min()));
        Assert.True(moments.Max() < TimeSpan.FromMilliseconds(900));
    }

    [Fact]
    public async Task Regular_probes_give_way_to_a_failover_for_two_seconds_unless_they_have_waited_long()
    {
        var (time, others) = (new FakeTimeProvider(), new TaskCompletionSource());
        var limit = new RoundLimit(new(time, NullLogger<OwnDelay>.Instance), time);
        var running = Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => limit.TryRunAsync(ticksWaited: 0, () => others.Task))
        );
        Task<bool> RunsAsync(int ticksWaited) => limit.TryRunAsync(ticksWaited, () => Task.CompletedTask);
        Assert.True(await RunsAsync(0));

        limit.GiveWay();
        Assert.Equal((false, false, true), (await RunsAsync(0), await RunsAsync(2), await RunsAsync(3)));
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.True(await RunsAsync(0));

        others.SetResult();
        await running;
    }
}
