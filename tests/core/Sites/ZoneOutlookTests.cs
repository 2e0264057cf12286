using Ham4Db.Core.Model;
using Ham4Db.Core.Sites;

namespace Ham4Db.Core.Tests.Sites;

/// <summary>What <c>check</c> says about the loss of a zone or a site.</summary>
public sealed class ZoneOutlookTests
{
    [Theory]
    [InlineData("abc", true, "would lose no commit and need no operator")]
    [InlineData("aabc", false, "could lose commits")]
    [InlineData("aab", true, "would need an operator")]
    public void The_check_says_what_the_loss_of_a_zone_costs(string zones, bool acrossZones, string expected)
    {
        var line = ZoneOutlook.Check(PlacedFleet.Of(zones, acrossZones).Topology, new(), new()).First();

        Assert.Contains(expected, line.Description, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("abc", "need no operator")]
    [InlineData("aabc", "too few agents would be left to elect a primary")]
    [InlineData("aabcDEF", "too few agents would be left to elect a primary")]
    [InlineData("aabcd", "need no operator")]
    public void An_election_needs_a_majority_of_the_site_outside_the_zone(string zones, string expected)
    {
        var fleet = PlacedFleet.Of(zones);
        fleet.Member([.. fleet.Ports], member => member with { IsUnderElections = true });

        var line = ZoneOutlook.Check(fleet.Topology, new(), new()).First();

        Assert.Contains(expected, line.Description, StringComparison.Ordinal);
    }

    [Theory, InlineData("abcDEF", false), InlineData("abcDDD", true)]
    public void The_check_says_whether_a_standby_site_could_commit(string zones, bool hasTooFew)
    {
        var line = ZoneOutlook.Check(PlacedFleet.Of(zones).Topology, new(), new()).Last();

        Assert.Equal(hasTooFew, line.Description.Contains("too few servers", StringComparison.Ordinal));
    }

    [Fact]
    public void An_acknowledger_without_a_zone_may_be_lost_with_the_primary()
    {
        var fleet = PlacedFleet
            .Of("abcd", acrossZones: false)
            .DataCenter("", 4)
            .Change(4, server => server with { Zone = "" });

        var lines = ZoneOutlook.Check(fleet.Topology, new(), new()).ToList();

        Assert.Contains("could lose commits", lines[0].Description, StringComparison.Ordinal);
        Assert.Contains("has no zone", lines[^1].Description, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "cannot be promoted")]
    [InlineData(false, "has no zone")]
    public void The_check_names_what_a_standby_site_lacks(bool isNeverPromoted, string expected)
    {
        var fleet = PlacedFleet.Of("abcXY").From(4, 5).DataCenter("", 5).Change(5, server => server with { Zone = "" });
        fleet.Rule(isNeverPromoted ? PromotionRule.MustNot : PromotionRule.Neutral, 4, 5);

        var line = ZoneOutlook.Check(fleet.Topology, new(), new()).Last();

        Assert.Contains(expected, line.Description, StringComparison.Ordinal);
    }
}
