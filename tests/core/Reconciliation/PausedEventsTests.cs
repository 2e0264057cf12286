using Ham4Db.Core.Model;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Reconciliation;

/// <summary>The primary shows a replicated event as disabled, because no recovery has enabled it.</summary>
public sealed class PausedEventsTests
{
    [Theory]
    [InlineData("10", true, true)]
    [InlineData("11", true, true)]
    [InlineData("9", true, false)]
    [InlineData("10", false, false)]
    public void It_is_paused_if_a_former_primary_ran_that_version(string version, bool wasEnabled, bool isPaused)
    {
        var primary = Primary(new("job", "10", IsEnabled: null));
        var former = Replica(new("job", version, wasEnabled));

        Assert.Equal(isPaused, KnownEvent.AreAnyPaused(primary, [primary, former]));
    }

    [Fact]
    public void The_latest_version_decides_whichever_server_was_seen_last()
    {
        var primary = Primary(new("job", "10", IsEnabled: null));
        var first = Replica(new("job", "10", IsEnabled: true)) with { SeenAt = TestFleet.Now.AddHours(1) };
        var second = Replica(new("job", "11", IsEnabled: false));

        Assert.False(KnownEvent.AreAnyPaused(primary, [primary, first, second]));
    }

    [Fact]
    public void A_former_primary_keeps_its_events_when_it_becomes_a_replica()
    {
        KnownEvent job = new("job", "10", IsEnabled: true);

        var kept = KnownEvent.After(
            Primary(job with { IsPaused = true }),
            Replica(job) with
            {
                ScheduledEvents = null,
            }
        );

        Assert.Equal([job], kept);
    }

    [Theory]
    [InlineData("10", true)]
    [InlineData("11", null)]
    public void A_former_primary_that_is_promoted_recalls_only_the_version_that_it_ran(string version, bool? isEnabled)
    {
        var before = Replica(new("job", "10", IsEnabled: true));

        var known = Assert.Single(KnownEvent.After(before, Primary(new("job", version, IsEnabled: null)))!);

        Assert.Equal(new KnownEvent("job", version, isEnabled) { IsPaused = isEnabled == true }, known);
    }

    private static InstanceSnapshot Primary(KnownEvent job) =>
        TestFleet.MariaDb()[1].Snapshot with
        {
            ScheduledEvents = [job],
        };

    private static InstanceSnapshot Replica(KnownEvent job) =>
        TestFleet.MariaDb()[2].Snapshot with
        {
            ScheduledEvents = [job],
        };
}
