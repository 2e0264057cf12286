using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Functions.Tests.Monitoring;

/// <summary>What a manager concludes from its own delay.</summary>
public sealed class OwnDelayTests
{
    private static readonly TimeSpan Usual = TimeSpan.FromMilliseconds(500);

    private readonly FakeTimeProvider _time = new();
    private readonly OwnDelay _delay;

    public OwnDelayTests() => _delay = new(_time, NullLogger<OwnDelay>.Instance);

    [Theory]
    [InlineData(1, 60_000, 0.5)]
    [InlineData(300, 40, 0.5)]
    [InlineData(30, 120, 10)]
    [InlineData(3, 1200, 10)]
    [InlineData(3, 3000, 60)]
    public void Only_a_lasting_delay_lengthens_timeouts(int count, int milliseconds, double seconds)
    {
        Wait(count, milliseconds);

        Assert.Equal(seconds, _delay.Allow(Usual).TotalSeconds);
        Assert.Equal(seconds > Usual.TotalSeconds, _delay.Outgrows(Usual));
        Assert.False(_delay.Outgrows(_delay.Allow(Usual)));
    }

    [Fact]
    public void An_overload_is_one_alert_of_one_cluster_even_if_it_comes_and_goes()
    {
        Wait(10, 1000);
        Assert.False(_delay.IsReportedBy("shop"));

        Wait(30, 1000);
        Assert.Equal((true, false), (_delay.IsReportedBy("shop"), _delay.IsReportedBy("blog")));

        Wait(200, 0);
        Assert.Equal((Usual, true), (_delay.Allow(Usual), _delay.IsReportedBy("shop")));

        Wait(500, 0);
        Assert.False(_delay.IsReportedBy("shop"));
    }

    [Fact]
    public async Task Regular_probes_are_shed_however_long_they_have_waited()
    {
        var (limit, others) = (new RoundLimit(_delay, _time), new TaskCompletionSource());
        var running = Task.WhenAll(
            Enumerable.Range(0, 20).Select(_ => limit.TryRunAsync(ticksWaited: 20, () => others.Task))
        );
        Assert.True(await limit.TryRunAsync(ticksWaited: 100, () => Task.CompletedTask));

        Wait(3, 1000);
        Assert.False(await limit.TryRunAsync(ticksWaited: 100, () => Task.CompletedTask));

        others.SetResult();
        await running;
        Assert.True(await limit.TryRunAsync(ticksWaited: 0, () => Task.CompletedTask));
    }

    private void Wait(int count, int milliseconds)
    {
        for (var sample = 0; sample < count; sample++)
        {
            _time.Advance(OwnDelay.Period + TimeSpan.FromMilliseconds(milliseconds));
            _delay.Note(TimeSpan.FromMilliseconds(milliseconds));
        }
    }
}
