using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>The judge also demands writes and members that these rounds do not get back, so they cannot be kept.</summary>
public sealed class StalePrimaryTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    [Theory]
    [InlineData("stale-primary-without-heir.json")]
    [InlineData("stale-primary-during-recovery.json")]
    public void A_standby_that_is_as_old_as_a_restored_primary_acknowledges_nothing(string file)
    {
        var result = shared.Player.Play(Scenario.Read(Sources.PathOf($"unconverged/{file}")), Detail.Events);

        Assert.DoesNotContain(result.Violations, violation => violation.Kind == ViolationKind.LostCommit);
    }
}
