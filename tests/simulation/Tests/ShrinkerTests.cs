using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

public sealed class ShrinkerTests
{
    [Fact]
    public void Only_the_needed_faults_remain_and_keep_their_moments()
    {
        FaultKind[] kinds =
        [
            FaultKind.HangAgent,
            FaultKind.KillServer,
            FaultKind.StopStore,
            FaultKind.KillManager,
            FaultKind.ApplyLag,
        ];
        var faults = kinds.Select(kind => new Fault(
            kind,
            FaultTarget.Primary,
            FaultTrigger.Milliseconds,
            After: 100,
            LastsMilliseconds: 1
        ));
        var storm = new Scenario(Seed: 1, new Setup(SimEngine.MySql) { Managers = 3 }, [.. faults]);

        var shrunk = new Shrinker(scenario =>
            Has(scenario, FaultKind.KillServer) && Has(scenario, FaultKind.KillManager)
        ).Shrink(storm);

        Assert.Equal(
            [(FaultKind.KillServer, 200), (FaultKind.KillManager, 200)],
            shrunk.Faults.Select(fault => (fault.Kind, fault.After))
        );
        Assert.Equal(1, shrunk.Setup.Managers);

        static bool Has(Scenario scenario, FaultKind kind) => scenario.Faults.Any(fault => fault.Kind == kind);
    }
}
