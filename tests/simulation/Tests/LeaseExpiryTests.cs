using System.Globalization;
using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>An election waits for the tolerance, and not for the old primary's write lease.</summary>
public sealed class LeaseExpiryTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    private const int ToleranceSeconds = 10;
    private const int LongerThanFailover = 30_000;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void The_lease_of_a_primary_that_is_cut_off_expires_during_the_tolerance(int managers)
    {
        var transcript = Play(managers, Strike(FaultKind.IsolateServer, FaultTarget.Primary));

        Assert.InRange(SecondsToPromotion(transcript), ToleranceSeconds, ToleranceSeconds + 1.5);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    [InlineData(400)]
    [InlineData(600)]
    [InlineData(800)]
    public void The_tolerance_does_not_wait_for_a_store_that_failed_with_the_primary(int phase)
    {
        var transcript = Play(
            managers: 3,
            hostsStore: true,
            Strike(FaultKind.PowerFailure, FaultTarget.Primary) with
            {
                After = 1000 + phase,
            }
        );

        Assert.InRange(SecondsToPromotion(transcript), ToleranceSeconds, ToleranceSeconds + 2.5);
    }

    [Fact]
    public void A_hung_primary_is_replaced_and_then_suspended()
    {
        var transcript = Play(managers: 1, Strike(FaultKind.HangServer, FaultTarget.Primary));

        Assert.InRange(SecondsToPromotion(transcript), ToleranceSeconds + 1, ToleranceSeconds + 3);
        Assert.Contains(transcript, line => line.Contains("suspends the server", StringComparison.Ordinal));
    }

    [Fact]
    public void A_manager_that_does_not_answer_does_not_delay_the_failover()
    {
        var transcript = Play(
            managers: 3,
            Strike(FaultKind.KillManager, FaultTarget.Primary) with
            {
                LastsMilliseconds = 2 * LongerThanFailover,
            },
            Strike(FaultKind.IsolateServer, FaultTarget.Primary) with
            {
                After = 8000,
            }
        );

        Assert.InRange(SecondsToPromotion(transcript), ToleranceSeconds, ToleranceSeconds + 1.5);
    }

    private static Fault Strike(FaultKind kind, FaultTarget target) =>
        new(kind, target, FaultTrigger.Milliseconds, After: 1000, LongerThanFailover);

    private static double SecondsToPromotion(IReadOnlyList<string> transcript)
    {
        var fault = transcript.Last(line => line.Contains("  FAULT ", StringComparison.Ordinal));
        var promotion = transcript.Last(line => line.Contains(" ACCEPTS WRITES", StringComparison.Ordinal));
        return TimeOf(promotion) - TimeOf(fault);
    }

    private static double TimeOf(string line) => double.Parse(line.Trim().Split(' ')[0], CultureInfo.InvariantCulture);

    private IReadOnlyList<string> Play(int managers, params Fault[] faults) =>
        Play(managers, hostsStore: false, faults);

    private IReadOnlyList<string> Play(int managers, bool hostsStore, params Fault[] faults)
    {
        var kept = Scenario.Read(Sources.PathOf("kept/successor-hangs-behind-partition.json"));
        var setup = kept.Setup with
        {
            SourceOf = [-1, 0, 0],
            Managers = managers,
            HostsStore = hostsStore,
            ToleranceSeconds = ToleranceSeconds,
        };

        var result = shared.Player.Play(kept with { Setup = setup, Faults = faults }, Detail.Events);

        Assert.True(result.Violations.Count == 0, string.Join('\n', result.Transcript));
        return result.Transcript;
    }
}
