using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests;

public sealed class DrawingTests
{
    private static readonly IReadOnlyList<Round> Many =
    [
        .. Enumerable.Range(0, 2000).Select(seed => RoundDrawer.Draw(seed)),
    ];

    private static readonly IReadOnlyList<Round> Protected =
    [
        .. Enumerable.Range(0, 300).Select(seed => RoundDrawer.DrawProtected(seed)),
    ];

    [Fact]
    public void A_seed_gives_the_same_round_each_time_and_a_file_keeps_it()
    {
        var file = Path.GetTempFileName();
        try
        {
            foreach (var round in Many.Take(50))
            {
                round.Write(file);
                Assert.Equal(RoundStory.Lines(RoundDrawer.Draw(round.Seed)), RoundStory.Lines(Round.Read(file)));
            }
        }
        finally
        {
            File.Delete(file);
        }

        Assert.NotEqual(RoundStory.Lines(Many[1]).Skip(1), RoundStory.Lines(Many[2]).Skip(1));
    }

    [Fact]
    public void Everything_that_there_is_gets_drawn()
    {
        Assert.Equal(Enum.GetValues<LabEngine>(), Many.Select(round => round.Engine).Distinct().Order());
        Assert.Equal(
            Enum.GetValues<FaultKind>(),
            Many.Concat(Protected).SelectMany(round => round.Faults).Select(fault => fault.Kind).Distinct().Order()
        );
        Assert.Equal(
            Enum.GetValues<StrangerKind>(),
            Many.SelectMany(round => round.Strangers).Select(stranger => stranger.Kind).Distinct().Order()
        );
        Assert.Equal(
            Enum.GetValues<Positioning>(),
            Many.Select(round => round.Settings.Positioning).Distinct().Order()
        );
        Assert.Equal([2, 3, 4, 5, 6, 7], Many.Select(round => round.SourceOf.Count).Distinct().Order());
        Assert.Equal([1, 2, 3], Many.Select(round => round.Faults.Count).Distinct().Order());
        Assert.Equal([1, 2, 3], Many.Select(round => round.Placement.Managers.Count).Distinct().Order());
        Assert.Equal([0, 1, 2, 3], Many.Select(round => round.Placement.Neighbors).Distinct().Order());
        var switchovers = Enumerable.Range(1, 100).Select(seed => RoundDrawer.DrawSwitchover(seed));
        Assert.Equal(
            Enum.GetValues<Trait>(),
            Many.Concat(switchovers).SelectMany(round => round.Traits).Distinct().Order()
        );
        Assert.Equal(
            Enum.GetValues<Drift>(),
            Many.SelectMany(round => round.Faults).Select(fault => fault.Drift).Distinct().Order()
        );
        Assert.Contains(Many, round => round.Traits.Count >= 4);
    }

    [Fact]
    public void Half_of_the_rounds_use_the_defaults() =>
        Assert.InRange(Many.Count(round => round.Settings.UsesDefaults), 900, 1100);

    [Fact]
    public void Partitions_are_drawn_on_every_engine_in_every_mode_and_are_rarely_long()
    {
        var cuts = Many.SelectMany(round =>
                round.Faults.Where(fault => fault.Kind == FaultKind.Partition).Select(fault => (round, fault))
            )
            .ToList();
        Assert.Equal(12, cuts.Select(cut => (cut.round.Engine, cut.fault.Mode)).Distinct().Count());
        Assert.All(cuts, cut => Assert.InRange(cut.fault.Sides!.Count, 1, cut.round.Placement.CountSides() - 1));
        Assert.InRange(cuts.Max(cut => cut.fault.BackAfterMilliseconds!.Value), 100_000, 120_000);
        Assert.InRange(cuts.Count(cut => cut.fault.BackAfterMilliseconds > 45_000), 1, cuts.Count / 20);
    }

    [Theory]
    [InlineData("--parallel", "0")]
    [InlineData("--engine", "1")]
    [InlineData("--round", "no-such-file.json")]
    [InlineData("--rounds")]
    [InlineData("--unknown", "1")]
    public void Wrong_options_are_refused(params string[] args) =>
        Assert.Throws<FormatException>(() => new LabOptions(args));
}
