using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Tests.Support;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Agent.Tests.Fencing;

/// <summary>A fenced instance that runs.</summary>
public sealed class FenceGuardTests
{
    [Fact]
    public async Task A_primary_is_stopped_and_the_standby_that_starts_after_it_is_not()
    {
        using var programs = new ScriptedPrograms();
        programs.Write(
            "gs_ctl",
            @"printf 'HA state:\nlocal_role : Primary\ndb_state : Normal\nSenders info:\nReceiver info:\n'"
        );
        await using var agent = await RunningAgent.StartAsync(
            RunningAgent.OptionsFor(programs) with
            {
                Fencing = new() { Interval = TimeSpan.FromMinutes(5) },
            }
        );
        var guard = agent.Part<IEnumerable<IHostedService>>().OfType<FenceGuard>().Single();
        agent.Part<OperationDesk>().SetFence("a test");
        using var primary = programs.StartServer();
        await guard.LookAsync(TestContext.Current.CancellationToken);
        Assert.False(Postmaster.Read(programs.DataFolder).Process.Alive);

        // One that starts answers nothing for seconds.
        programs.Write("gs_ctl", "");
        using var standby = programs.StartServer();
        await guard.LookAsync(TestContext.Current.CancellationToken);
        Assert.True(Postmaster.Read(programs.DataFolder).Process.Alive);
    }
}
