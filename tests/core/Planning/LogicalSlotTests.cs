using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

public class LogicalSlotTests
{
    [Theory]
    [InlineData(false, null, true, false)]
    [InlineData(true, null, true, true)]
    [InlineData(true, false, true, true)]
    [InlineData(true, true, false, false)]
    public void A_switchover_names_a_lost_slot_and_waits_for_a_failover_slot(
        bool isFailover,
        bool? copyIsSynchronized,
        bool warns,
        bool blocks
    )
    {
        var fleet = PhysicalFleet
            .Of(DatabaseEngine.PostgreSql)
            .Snapshot([1], s => s with { LogicalSlots = [new("cdc", "debezium", isFailover)] })
            .Snapshot([2], s =>
                s with
                {
                    LogicalSlots = copyIsSynchronized is { } synced ? [new("cdc", "", synced)] : null,
                }
            );

        var plan = RecoveryPlanner.PlanSwitchover(
            fleet.Topology,
            new RecoveryPolicy(),
            PhysicalFleet.Key(2, DatabaseEngine.PostgreSql)
        );

        Assert.Equal(warns, plan.Risks.Any(risk => risk.Setting.Risk.Contains("debezium", StringComparison.Ordinal)));
        Assert.Equal(blocks, plan.Blockers.Any(blocker => blocker.Code == BlockerCode.SlotNotSynchronized));
    }
}
