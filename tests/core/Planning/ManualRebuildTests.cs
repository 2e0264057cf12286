using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

public class ManualRebuildTests
{
    [Theory]
    [InlineData(false, "ham4db replica add ")]
    [InlineData(true, "# Ham4Db now rejoins")]
    public void The_script_ends_with_how_the_server_joins_the_cluster(bool isFormerPrimary, string ending)
    {
        var donor = TestFleet.MariaDb()[1].Snapshot;

        var commands = ManualRebuild.Commands(TestFleet.Key(2), donor, "c1", isFormerPrimary);

        Assert.StartsWith(ending, commands[^1]);
    }
}
