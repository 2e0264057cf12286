using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Faults;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

public sealed class JudgeTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    private static readonly Scenario Calm = new(Seed: 1, new Setup(SimEngine.MySql), Faults: []);

    [Theory]
    [InlineData(nameof(Sabotage.SecondWriter), nameof(ViolationKind.TwoWriters))]
    [InlineData(nameof(Sabotage.SecondWriter), nameof(ViolationKind.UnreplicatedCommit))]
    [InlineData(nameof(Sabotage.DeleteRowEverywhere), nameof(ViolationKind.LostCommit))]
    [InlineData(nameof(Sabotage.DeleteRowEverywhere), nameof(ViolationKind.SilentLoss))]
    [InlineData(nameof(Sabotage.DeleteRowOnReplica), nameof(ViolationKind.SilentDifference))]
    [InlineData(nameof(Sabotage.KillPrimary), nameof(ViolationKind.NeedlessFailover))]
    [InlineData(nameof(Sabotage.KillPrimary), nameof(ViolationKind.FalseAlert))]
    [InlineData(nameof(Sabotage.RemoveReplica), nameof(ViolationKind.MemberLeftOut))]
    [InlineData(nameof(Sabotage.RemoveAllServers), nameof(ViolationKind.NeedlessOutage))]
    [InlineData(nameof(Sabotage.StopReplication), nameof(ViolationKind.NoWrites))]
    public void Harm_that_no_fault_explains_is_a_violation(string sabotage, string expected)
    {
        var result = shared.Player.Send(new(Calm, Sabotage: Enum.Parse<Sabotage>(sabotage)));

        Assert.Contains(expected, result.Violations.Select(violation => $"{violation.Kind}"));
    }

    [Theory]
    [InlineData(nameof(FaultKind.RestoreServer), nameof(Sabotage.StopReplication), nameof(ViolationKind.LongOutage))]
    [InlineData(nameof(FaultKind.RestoreServer), nameof(Sabotage.EraseRowLater), nameof(ViolationKind.LastCopyErased))]
    [InlineData(nameof(FaultKind.RestoreServer), nameof(Sabotage.EraseRowLater), nameof(ViolationKind.LostCommit))]
    [InlineData(nameof(FaultKind.DetachReplica), nameof(Sabotage.StopReplication), nameof(ViolationKind.NoWrites))]
    public void A_harmless_fault_excuses_no_later_harm(string fault, string sabotage, string expected)
    {
        var scenario = Calm with { Faults = [Strike(Enum.Parse<FaultKind>(fault), FaultTarget.Replica, lasts: 100)] };

        var result = shared.Player.Send(new(scenario, Sabotage: Enum.Parse<Sabotage>(sabotage)));

        Assert.Contains(expected, result.Violations.Select(violation => $"{violation.Kind}"));
    }

    // The managers read that setting once a minute.
    [Fact]
    public void Protection_must_return_after_the_repair()
    {
        var scenario = Calm with { Faults = [Strike(FaultKind.KillServer, FaultTarget.Replica, lasts: 70_000)] };

        var result = shared.Player.Send(new(scenario, Sabotage: Sabotage.WeakenReplicas));

        Assert.Contains(result.Violations, violation => violation.Kind == ViolationKind.NoProtection);
    }

    [Fact]
    public void Commits_count_only_if_the_router_leads_to_them()
    {
        var routed = Calm with { Setup = Calm.Setup with { HasRouter = true } };

        var result = shared.Player.Send(new(routed, Sabotage: Sabotage.HoldRouter));

        Assert.Contains(result.Violations, violation => violation.Kind == ViolationKind.LongOutage);
    }

    // Each of them stops writes for longer than the limit of an outage.
    [Theory]
    [InlineData(3, nameof(FaultKind.PowerFailure), nameof(FaultKind.PowerFailure))]
    [InlineData(5, nameof(FaultKind.PowerFailure), nameof(FaultKind.PowerFailure))]
    [InlineData(3, nameof(FaultKind.KillManager), nameof(FaultKind.KillServer))]
    public void Waiting_is_right_without_a_majority_an_acknowledger_or_a_manager(
        int servers,
        string first,
        string second
    )
    {
        var setup = Calm.Setup with { SourceOf = [-1, .. Enumerable.Repeat(0, servers - 1)] };
        Fault[] faults =
        [
            Strike(Enum.Parse<FaultKind>(first), FaultTarget.Replica, lasts: 40_000),
            Strike(Enum.Parse<FaultKind>(second), FaultTarget.Primary, lasts: 40_000),
        ];

        var result = shared.Player.Play(new Scenario(Seed: 1, setup, faults), Detail.Events);

        Assert.Empty(result.Violations);
        var duringFaults = result.Transcript.TakeWhile(line => !line.Contains("OVER", StringComparison.Ordinal));
        Assert.DoesNotContain(duringFaults, line => line.Contains("ACCEPTS WRITES", StringComparison.Ordinal));
    }

    [Fact]
    public void Half_of_the_protected_rounds_have_the_default_timings_and_a_fault_that_lasts()
    {
        var rounds = Enumerable.Range(1, 4000).Select(ScenarioDrawer.Draw).Where(one => one.Setup.IsProtected).ToList();

        var lasting = rounds.Count(round =>
            round is { Setup: { ToleranceSeconds: 10, PollSeconds: 5, HeartbeatSeconds: 10 } }
            && round.Faults.Any(LastingDrawer.Lasts)
        );

        Assert.InRange(100 * lasting / rounds.Count, 46, 54);
    }

    [Fact]
    public void A_calm_round_has_no_violation() => Assert.Empty(shared.Player.Play(Calm).Violations);

    private static Fault Strike(FaultKind kind, FaultTarget target, int lasts) =>
        new(kind, target, FaultTrigger.Milliseconds, After: 0, lasts);
}
