using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

/// <summary>A protected primary has restarted with stale data, and only the absent replica 4 has what it lost.</summary>
public sealed class ForgottenHolderTests
{
    private static readonly RecoveryPolicy Require = new() { DataLoss = DataLossPolicy.Require };

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_failover_waits_for_a_replica_that_was_forgotten_after_the_primary_failed(
        bool wasMember,
        bool isExecutable
    )
    {
        var fleet = TestFleet
            .MariaDb(2)
            .Has("0-1-9", 1, 2, 3)
            .Snapshot([1], server => server with { IsReadOnly = true })
            .Member([1], member => member with { HoldsProtectedTerm = true, LostAtRestart = "0-1-29" });
        fleet.Desired = new() { Members = wasMember ? [new DesiredMember { Key = TestFleet.Key(4) }] : [] };
        fleet.Learn().Dead(1);

        var plan = RecoveryPlanner.PlanDeadPrimary(fleet.Topology, TestFleet.Key(1), Require);

        Assert.Equal(isExecutable, plan.IsExecutable);
    }
}
