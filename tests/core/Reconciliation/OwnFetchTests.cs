using Ham4Db.Core.Model;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Reconciliation;

/// <summary>Server 1 wrote up to 0-1-50, and is rebuilt below its successor.</summary>
public sealed class OwnFetchTests
{
    [Theory]
    [InlineData("0-1-40", "0-1-50")]
    [InlineData("0-1-50", "")]
    [InlineData("0-11-55", "")]
    public void Only_an_older_copy_lacks_its_own_transactions(string position, string expected) =>
        Assert.Equal(expected, OwnFetch.FindMissing(Server(position, state: ""), Server("0-11-60", "0-1-50,0-11-60")));

    [Theory]
    [InlineData("0-1-45", "0-1-45", false)]
    [InlineData("0-11-60", "0-1-50,0-11-60", false)]
    [InlineData("0-11-60", "0-1-45,0-11-60", true)]
    [InlineData("0-1-50", "", true)]
    public void The_binary_log_shows_a_gap_that_the_position_hides(string position, string state, bool hasSkipped) =>
        Assert.Equal(hasSkipped, OwnFetch.HasSkipped(Server(position, state), "0-1-50"));

    private static InstanceSnapshot Server(string position, string state) =>
        TestFleet.MariaDb()[1].Snapshot with
        {
            ServerNumber = 1,
            ExecutedGtidSet = position,
            BinlogState = state,
        };
}
