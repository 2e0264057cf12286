using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

/// <summary>An acknowledger that answers is no proof that the candidate has its transactions.</summary>
public sealed class UnseenLossTests
{
    private static readonly RecoveryPolicy Require = new() { DataLoss = DataLossPolicy.Require };

    [Fact]
    public void Errant_transactions_do_not_hide_what_a_MariaDB_replica_has_received()
    {
        var fleet = TestFleet
            .MariaDb(2)
            .Has("0-1-9", 1, 3)
            .Executed("0-2-69", 2)
            .Received("0-1-29", 2)
            .Errant("0-2-69", 2)
            .Dead(1);

        var plan = RecoveryPlanner.PlanDeadPrimary(fleet.Topology, TestFleet.Key(1), Require);

        Assert.Equal(LossVerdict.Known, plan.Loss.Verdict);
        Assert.False(plan.IsExecutable);
    }

    [Fact]
    public void Transactions_that_a_replica_dropped_with_its_relay_log_are_a_known_loss()
    {
        var fleet = TestFleet.MariaDb(2).Has("0-1-4", 1, 2, 3).Received("0-1-24", 2).Dead(1);
        var before = fleet[2];
        fleet.Received("0-1-4", 2);
        var discarded = DiscardedRelayLog.Find(before, fleet[2].Snapshot);
        fleet.Member([2], m => m with { DiscardedGtidSet = discarded });

        var plan = RecoveryPlanner.PlanDeadPrimary(fleet.Topology, TestFleet.Key(1), Require);

        Assert.Equal(discarded, DiscardedRelayLog.Find(fleet[2], fleet[2].Snapshot));
        Assert.Equal(LossVerdict.Known, plan.Loss.Verdict);
        Assert.False(plan.IsExecutable);
    }

    [Fact]
    public void A_restarted_primary_stays_read_only_if_a_relay_log_has_more_than_it()
    {
        var fleet = TestFleet
            .MariaDb(2)
            .Has("0-1-9", 1, 2, 3)
            .Received("0-1-29", 2)
            .Snapshot([1], s => s with { IsReadOnly = true })
            .Member([1], m => m with { RestartedReadOnly = true });

        var plan = RecoveryPlanner.PlanReadOnlyPrimary(fleet.Topology, TestFleet.Key(1));

        Assert.Equal(BlockerCode.DataLoss, Assert.Single(plan.Blockers).Code);
    }
}
