using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>G6: writes do not move to a site where they could not commit.</summary>
public sealed class SiteSwitchTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    [Theory]
    [InlineData("MySql")]
    [InlineData("MariaDb")]
    [InlineData("PostgreSql")]
    public void A_leader_that_is_cut_off_from_its_followers_does_not_become_the_primary(string engine)
    {
        var kept = Scenario.Read(Sources.PathOf("kept/site-leader-has-lost-its-followers.json"));
        var cutOff = kept with { Setup = kept.Setup with { Engine = Enum.Parse<SimEngine>(engine) } };

        Assert.False(IsSwitched(cutOff));
        Assert.True(IsSwitched(cutOff with { Faults = [kept.Faults[1]] }));
    }

    // The agents elect the old primary again if no replica joins the candidate.
    private bool IsSwitched(Scenario scenario) =>
        shared
            .Player.Play(scenario, Detail.Events)
            .Transcript.LastOrDefault(line => line.Contains(" ACCEPTS WRITES", StringComparison.Ordinal))
            ?.Contains("db4", StringComparison.Ordinal) == true;
}
