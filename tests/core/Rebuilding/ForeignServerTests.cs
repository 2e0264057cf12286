using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Rebuilding;

public sealed class ForeignServerTests
{
    [Theory, InlineData(1, false), InlineData(8, true)]
    public void A_working_replica_of_another_cluster_is_not_attached(int source, bool isRefused)
    {
        var topology = TestFleet.MariaDb(2).Topology;
        var replica = topology.Members[TestFleet.Key(2)].Snapshot;
        var server = replica with
        {
            Key = TestFleet.Key(9),
            Replication = replica.Replication! with { Source = TestFleet.Key(source) },
        };

        Assert.Equal(isRefused, RebuildRules.WhyForeign(topology, server).Any());
    }
}
