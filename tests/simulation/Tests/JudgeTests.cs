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
    [InlineData(nameof(Sabotage.RemoveAllServers), nameof(ViolationKind.NoWrites))]
    public void Harm_that_no_fault_explains_is_a_violation(string sabotage, string expected)
    {
        var result = shared.Player.Send(new(Calm, Sabotage: Enum.Parse<Sabotage>(sabotage)));

        Assert.Contains(expected, result.Violations.Select(violation => $"{violation.Kind}"));
    }

    [Fact]
    public void A_calm_round_has_no_violation() => Assert.Empty(shared.Player.Play(Calm).Violations);
}
