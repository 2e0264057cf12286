using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>G4: a request that has waited in a hung agent does not take down a working primary.</summary>
public sealed class LateShutdownTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    // Four changes move the other standby, and the fifth makes the primary read-only.
    private const int ChangesBeforeShutdown = 5;

    [Fact]
    public void An_agent_refuses_the_shutdown_of_a_switchover_that_was_undone_without_it()
    {
        var kept = Scenario.Read(Sources.PathOf("kept/agent-hangs-before-the-shutdown.json"));
        var hang = kept.Faults[1] with { After = ChangesBeforeShutdown };

        var result = shared.Player.Play(kept with { Faults = [kept.Faults[0], hang] }, Detail.Events);

        var transcript = string.Join('\n', result.Transcript);
        Assert.Contains("on db1: default_transaction_read_only = on", transcript, StringComparison.Ordinal);
        Assert.Contains("on db1: default_transaction_read_only = off", transcript, StringComparison.Ordinal);
        Assert.DoesNotContain("db1 is down", transcript, StringComparison.Ordinal);
    }
}
