using Ham4Db.Core.Model;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Api;

public sealed class StaleViewTests
{
    [Theory]
    [InlineData(12, null, false)]
    [InlineData(14, null, true)]
    [InlineData(2, 1, true)]
    [InlineData(2, 3, false)]
    public void A_view_is_stale_after_two_polls_or_the_loss_of_the_store(int probedAgo, int? detachedAgo, bool isStale)
    {
        var now = DateTimeOffset.UnixEpoch;
        var probed = now.AddSeconds(-probedAgo);
        var snapshot = new InstanceSnapshot { Key = new(DatabaseEngine.MySql, "db1", 3306), SeenAt = probed };
        var topology = new ClusterTopology("c", [new ClusterMember { Snapshot = snapshot, LastChecked = probed }]);
        var view = new ClusterView(new ClusterRecord { ClusterId = "c" }, topology, new(), heartbeat: null, new(), now)
        {
            DetachedSince = detachedAgo is { } seconds ? now.AddSeconds(-seconds) : null,
        };
        Assert.Equal(isStale, view.IsStale);
    }
}
