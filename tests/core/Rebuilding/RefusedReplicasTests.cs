using Ham4Db.Core.Model;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Rebuilding;

public sealed class RefusedReplicasTests
{
    [Fact]
    public void A_replica_that_the_primary_refuses_needs_a_copy() =>
        Assert.Equal(TestFleet.Key(2), Assert.Single(RefusedReplicas.FindSuspects(Refusing().Topology)).Key);

    [Fact]
    public void A_replica_outside_a_protected_cluster_is_left_to_an_operator() =>
        AssertNone(Refusing().Member([1], member => member with { HoldsProtectedTerm = false }));

    [Fact]
    public void A_replica_that_has_what_a_stale_primary_lost_keeps_its_data() =>
        AssertNone(Refusing().Member([1], member => member with { LostAtRestart = "0-1-100" }));

    [Fact]
    public void A_primary_that_no_replica_can_follow_is_not_copied() => AssertNone(Refusing().NoReceiver(3));

    [Fact]
    public void A_delayed_replica_keeps_its_data() => AssertNone(Refusing().Delay(3600, 2));

    [Theory]
    [InlineData(0x200L, false, true)]
    [InlineData(0x200L, true, false)]
    [InlineData(0x100L, false, false)]
    [InlineData(null, false, false)]
    public void A_standby_that_cannot_connect_is_refused_only_if_its_WAL_is_gone(
        long? oldestWal,
        bool usesArchive,
        bool isRefused
    )
    {
        var position = new BinlogCoordinates("wal", 0x100);
        var fleet = PhysicalFleet.Of(DatabaseEngine.PostgreSql);
        fleet.Replication([3], channel =>
            channel with
            {
                Read = position,
                Executed = position,
                UsesArchive = usesArchive,
            }
        );

        Assert.Equal(isRefused, RefusedReplicas.IsRefused(fleet[3], oldestWal));
    }

    [Fact]
    public void A_replica_that_its_clone_has_displaced_keeps_its_data()
    {
        const string Error =
            "Got fatal error 1236 from source when reading data from binary log: 'A replica with the same server_uuid/server_id as this replica has connected to the source";

        Assert.NotEmpty(RefusedReplicas.FindSuspects(Refusing().Topology));
        AssertNone(Refusing().Replication([2], channel => channel with { ReceiverError = Error }));
    }

    private static void AssertNone(TestFleet fleet) => Assert.Empty(RefusedReplicas.FindSuspects(fleet.Topology));

    private static TestFleet Refusing() =>
        TestFleet
            .MariaDb(replicas: 2)
            .Member([1], member => member with { HoldsProtectedTerm = true })
            .NoReceiver(2)
            .Replication([2], channel => channel with { ReceiverErrorNumber = 1236 });
}
