using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>What one ordinary event costs in the recommended layout. The judge's own limits allow much more.</summary>
public sealed class RoutineTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    [Theory]
    [InlineData("MariaDb")]
    [InlineData("PostgreSql")]
    public void A_drill_switches_back_although_its_failover_stops_the_store(string engine)
    {
        var transcript = Play(engine, FaultKind.Drill, Detail.Events);

        var duringDrill = transcript.TakeWhile(line => !line.Contains("OVER  Drill", StringComparison.Ordinal));
        Assert.Contains(duringDrill, line => line.Contains("db1 ACCEPTS WRITES", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("MariaDb")]
    [InlineData("MySql")]
    public void A_primary_that_has_restarted_in_order_reopens_without_a_recovery(string engine)
    {
        var transcript = Play(engine, FaultKind.RestartServer, Detail.EventsAndLogs);

        Assert.Contains(transcript, line => line.Contains("db1 ACCEPTS WRITES", StringComparison.Ordinal));
        Assert.DoesNotContain(transcript, line => line.Contains("logs: Recovery", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("MariaDb")]
    [InlineData("PostgreSql")]
    public void Only_one_manager_reports_the_loss_of_the_primarys_host(string engine)
    {
        var transcript = Play(engine, FaultKind.PowerFailure, Detail.EventsAndLogs, seconds: 20);

        Assert.Single(transcript, line => line.Contains("DeadPrimary on db1", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("MariaDb")]
    [InlineData("OpenGauss")]
    public void A_rolling_restart_ends_with_another_primary(string engine)
    {
        var setup = new Setup(Enum.Parse<SimEngine>(engine)) { Managers = 3, HasRouter = true };
        var fault = new Fault(FaultKind.RollingRestart, FaultTarget.Primary, FaultTrigger.Milliseconds, After: 700, 0);

        var result = shared.Player.Play(new Scenario(Seed: 1, setup, [fault]), Detail.EventsAndLogs);

        Assert.Empty(result.Violations);
        Assert.Contains(result.Transcript, line =>
            line.Contains("(PlannedTakeover) of db1 succeeded", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_drill_runs_although_it_was_due_while_its_manager_was_down()
    {
        var setup = new Setup(SimEngine.MariaDb) { Zones = ["a", "b", "c"], SchedulesWork = true };
        Fault[] faults =
        [
            new(FaultKind.Drill, FaultTarget.Primary, FaultTrigger.Milliseconds, After: 100, 0),
            new(FaultKind.RestartManager, FaultTarget.Primary, FaultTrigger.Milliseconds, After: 200, 6000),
        ];

        var result = shared.Player.Play(new Scenario(Seed: 1, setup, faults), Detail.EventsAndLogs);

        Assert.Empty(result.Violations);
        Assert.Contains(result.Transcript, line => line.Contains("Job succeeded", StringComparison.Ordinal));
    }

    // The store returns only with a replica that acknowledges its commits.
    [Fact]
    public void A_rebuild_of_the_only_replica_brings_writes_back_although_the_store_waits_for_it()
    {
        var setup = new Setup(SimEngine.MariaDb) { Managers = 3, HostsStore = true };
        Fault[] faults =
        [
            new(FaultKind.KillServer, FaultTarget.Replica, FaultTrigger.Milliseconds, After: 100, 45_000)
            {
                Variant = 1,
            },
            new(FaultKind.StopReplica, FaultTarget.Replica, FaultTrigger.Milliseconds, After: 8000, 40_000),
            new(FaultKind.Rebuild, FaultTarget.Replica, FaultTrigger.Milliseconds, After: 20_000, 0),
        ];

        var result = shared.Player.Play(new Scenario(Seed: 2, setup, faults), Detail.Events);

        Assert.Empty(result.Violations);
        var whileAlone = result.Transcript.TakeWhile(line => !line.Contains("OVER  Kill", StringComparison.Ordinal));
        Assert.Contains(whileAlone, line => line.Contains("db1 ACCEPTS WRITES", StringComparison.Ordinal));
    }

    private IReadOnlyList<string> Play(string engine, FaultKind kind, Detail detail, int seconds = 3)
    {
        var setup = new Setup(Enum.Parse<SimEngine>(engine))
        {
            Managers = 3,
            HostsStore = true,
            HasRouter = true,
        };
        var fault = new Fault(kind, FaultTarget.Primary, FaultTrigger.Milliseconds, After: 700, seconds * 1000);
        var result = shared.Player.Play(new Scenario(Seed: 1, setup, [fault]), detail);
        Assert.Empty(result.Violations);
        return result.Transcript;
    }
}
