using Ham4Db.Core.Model;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Rebuilding;

public sealed class CopyCompatibilityTests
{
    [Theory]
    [InlineData(ServerFlavor.MySql, "8.0.36", "8.0.36-log", true)]
    [InlineData(ServerFlavor.MySql, "8.0.35", "8.0.36", false)]
    [InlineData(ServerFlavor.MySql, "8.0.40", "8.0.36-28", false)]
    [InlineData(ServerFlavor.MySql, "8.0.37", "8.0.40", true)]
    [InlineData(ServerFlavor.MySql, "8.0.40", "8.4.3", false)]
    [InlineData(ServerFlavor.MariaDb, "10.11.6-MariaDB", "10.11.11-MariaDB", true)]
    public void A_copy_needs_compatible_releases(ServerFlavor flavor, string donor, string target, bool isAllowed)
    {
        var server = TestFleet.MariaDb(1).Topology.Primary!.Snapshot with { Flavor = flavor };

        var allows = CopyCompatibility.Allows(server with { Version = donor }, server with { Version = target });

        Assert.Equal(isAllowed, allows);
    }
}
