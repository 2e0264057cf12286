using System.Diagnostics;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Tests.Support;

namespace Ham4Db.Engines.PostgreSql.Tests.Probing;

/// <summary>The first failed ping tells a shutdown or a crash recovery from a kill.</summary>
public sealed class RestartTests
{
    private const string Ours = "FROM pg_stat_activity WHERE application_name = 'ham4db'";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_shutdown_is_a_restart_until_the_server_is_back_and_a_killed_postmaster_is_not()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1]) });
        var server = lab.Topology.Primary;

        await UntilWatchedAsync(lab);
        var first = FirstFailureAsync(lab);
        await server.StopAsync(Token);
        Assert.True((await first).IsRestarting);
        Assert.True((await FirstFailureAsync(lab)).IsRestarting);

        await server.StartAsync(Token);
        await UntilWatchedAsync(lab);
        first = FirstFailureAsync(lab);
        Kill(server.Pid!.Value);
        Assert.False((await first).IsRestarting);
        Assert.False((await FirstFailureAsync(lab)).IsRestarting);
    }

    [Fact]
    public async Task The_crash_of_a_backend_is_a_restart()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1]) });
        await UntilWatchedAsync(lab);
        var first = FirstFailureAsync(lab);

        // On a busy machine a recovery can pass between two pings.
        for (var attempt = 0; attempt < 10 && !first.IsCompleted; attempt++)
        {
            await using var victim = await lab.Topology.Primary.OpenAsync(Token);
            Kill(victim.ProcessID);
            await Task.WhenAny(first, Task.Delay(TimeSpan.FromSeconds(6), Token));
        }

        Assert.True((await first.WaitAsync(TimeSpan.Zero, Token)).IsRestarting);
    }

    [Fact]
    public async Task A_connection_that_an_operator_ended_does_not_make_a_later_kill_a_restart()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1]) });
        await UntilWatchedAsync(lab);
        await lab.Topology.Primary.ExecuteAsync($"SELECT pg_terminate_backend(pid) {Ours}", Token);
        await Task.Delay(TimeSpan.FromSeconds(2), Token);

        lab.Topology.Primary.Kill();

        Assert.False((await FirstFailureAsync(lab)).IsRestarting);
    }

    private static void Kill(int pid)
    {
        using var process = Process.GetProcessById(pid);
        process.Kill();
    }

    // Two connections carry pings, and the third is watched.
    private static Task UntilWatchedAsync(EngineLab lab) =>
        EngineLab.EventuallyAsync("the server is watched", async () =>
            (await PingAsync(lab)).IsAlive
            && await lab.Topology.Primary.QueryAsync<long>($"SELECT count(*) {Ours} AND state = 'idle'", Token) == 3
        );

    private static Task<LivenessOutcome> PingAsync(EngineLab lab) =>
        lab.Engine.PingAsync(lab.Key(0), TimeSpan.FromSeconds(5), Token);

    private static async Task<ProbeFailure> FirstFailureAsync(EngineLab lab)
    {
        while (true)
        {
            if ((await PingAsync(lab)).Failure is { } failure)
            {
                return failure;
            }

            await Task.Delay(1, Token);
        }
    }
}
