using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Monitoring;

public sealed class LatestBeatsTests
{
    [Fact]
    public void A_store_that_has_lost_heartbeats_does_not_move_a_silence_back()
    {
        var beats = new LatestBeats();
        beats.Date([Row(beat: 900)], isComplete: true);
        beats.Date([], isComplete: false);

        var dated = Assert.Single(beats.Date([Row(beat: 3)], isComplete: true));

        Assert.Equal(Row(beat: 900).At, dated.At);
    }

    [Fact]
    public void A_manager_that_has_left_is_forgotten()
    {
        var beats = new LatestBeats();
        beats.Date([Row(beat: 900)], isComplete: true);
        beats.Date([], isComplete: true);

        var dated = Assert.Single(beats.Date([Row(beat: 3)], isComplete: true));

        Assert.Equal(Row(beat: 3).At, dated.At);
    }

    private static ManagerRecord Row(int beat) =>
        new("m1", "http://m1", beat, DateTimeOffset.UnixEpoch.AddSeconds(beat));
}
