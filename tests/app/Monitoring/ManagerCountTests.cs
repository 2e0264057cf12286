using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Monitoring;

/// <summary>A count above the number of an agent's managers withholds the write lease while the store is down.</summary>
public sealed class ManagerCountTests
{
    [Theory]
    [InlineData("http://m2", 10, 2)]
    [InlineData("http://m2", 30, 3)]
    [InlineData("http://m3", 10, 3)]
    public void A_row_counts_unless_a_later_process_has_its_address(string address, int lastBeat, int expected)
    {
        ManagerRecord[] rows =
        [
            Row("first", "http://m1", started: 0, lastBeat: 30),
            Row("restarted", "http://m2", started: 20, lastBeat: 30),
            Row("other", address, started: 0, lastBeat),
        ];

        Assert.Equal(expected, ManagerHeartbeats.CountWithoutPredecessors(rows));
    }

    private static ManagerRecord Row(string name, string address, int started, int lastBeat) =>
        new(name, address, Beat: 1, DateTimeOffset.UnixEpoch.AddSeconds(lastBeat))
        {
            StartedAt = DateTimeOffset.UnixEpoch.AddSeconds(started),
        };
}
