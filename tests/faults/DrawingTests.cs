using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests;

public sealed class DrawingTests
{
    private static readonly IReadOnlyList<Round> Many =
    [
        .. Enumerable.Range(0, 2000).Select(seed => RoundDrawer.Draw(seed)),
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
            Many.SelectMany(round => round.Faults).Select(fault => fault.Kind).Distinct().Order()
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
    }
}
