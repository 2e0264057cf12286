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

    [Theory]
    [InlineData("db1", false)]
    [InlineData("db2", true)]
    public void A_successor_that_the_term_does_not_name_yet_counts_as_a_failover(string inTerm, bool hasFailed)
    {
        var now = DateTimeOffset.UtcNow;
        var running = new InstanceSnapshot { Key = new(DatabaseEngine.MySql, "db1", 3306), SeenAt = now };
        var silent = new InstanceSnapshot { Key = running.Key with { Host = "db2" }, SeenAt = now.AddSeconds(-15) };
        var topology = new ClusterTopology(
            "c",
            [
                new ClusterMember { Snapshot = running, LastChecked = now },
                new ClusterMember
                {
                    Snapshot = silent,
                    LastChecked = now,
                    IsLastCheckValid = false,
                },
            ]
        );
        var state = new ClusterState { Term = new(running.Key with { Host = inTerm }, now.AddHours(-1)) };

        var view = new ClusterView(new ClusterRecord { ClusterId = "c" }, topology, state, heartbeat: null, new(), now);

        Assert.Equal(running.Key, topology.Primary?.Key);
        Assert.Equal(hasFailed, StoredProtection.HasPrimaryFailed(view));
    }
}
