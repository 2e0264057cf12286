using Ham4Db.Agent.MySql;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class DeadReplicaConnectionTests
{
    [Theory]
    [InlineData(0, 1, false)]
    [InlineData(3, 4, false)]
    [InlineData(4, 4, true)]
    [InlineData(7, 60, false)]
    [InlineData(8, 60, true)]
    public void A_connection_is_kept_while_its_replica_would_still_wait_for_it(
        int retransmissions,
        int timeoutSeconds,
        bool isDead
    ) => Assert.Equal(isDead, DeadReplicaConnections.IsDead(retransmissions, timeoutSeconds));
}
