using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Tests.Support;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Liveness;

/// <summary>The first failed ping tells a shutdown from a kill.</summary>
public sealed class RestartTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb, false)]
    [InlineData(Flavor.MariaDb, true)]
    [InlineData(Flavor.MySql, false)]
    public async Task A_shutdown_is_a_restart_until_the_server_is_back_and_a_kill_is_not(Flavor flavor, bool useTls)
    {
        using var certificates = new TestCertificates();
        await using var lab = await Lab.StartAsync(
            flavor,
            servers: 1,
            semiSync: false,
            configure: options => useTls ? options with { TlsMode = TlsMode.Required } : options,
            settings: useTls ? certificates.ServerSettings : null
        );

        await UntilWatchedAsync(lab);
        var first = FirstFailureAsync(lab);
        await lab.Primary.StopAsync(Token);
        Assert.True((await first).IsRestarting);
        Assert.True((await FirstFailureAsync(lab)).IsRestarting);
        Assert.True((await lab.Engine.ProbeAsync(Lab.Key(lab.Primary), Lab.Second, Token)).Failure!.IsRestarting);

        await lab.Primary.RestartAsync(cancellationToken: Token);
        await UntilWatchedAsync(lab);
        first = FirstFailureAsync(lab);
        lab.Primary.Kill();
        Assert.False((await first).IsRestarting);
        Assert.False((await FirstFailureAsync(lab)).IsRestarting);
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_connection_that_an_operator_ended_does_not_make_a_later_kill_a_restart(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 1, semiSync: false);
        await UntilWatchedAsync(lab);
        await lab.Primary.ExecuteAsync($"KILL {await WatcherAsync(lab)}", Token);
        // Longer than one of the watcher's statements.
        await Task.Delay(Lab.Second * 3, Token);

        lab.Primary.Kill();

        Assert.False((await FirstFailureAsync(lab)).IsRestarting);
    }

    private static Task<long?> WatcherAsync(Lab lab) =>
        lab.Primary.QueryAsync<long?>(
            "SELECT CAST(ID AS SIGNED) FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'",
            Token
        );

    private static Task UntilWatchedAsync(Lab lab) =>
        Lab.EventuallyAsync("the server is watched", async () =>
            (await lab.Engine.PingAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token)).IsAlive
            && await WatcherAsync(lab) > 0
        );

    private static async Task<ProbeFailure> FirstFailureAsync(Lab lab)
    {
        while (true)
        {
            if ((await lab.Engine.PingAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token)).Failure is { } failure)
            {
                return failure;
            }

            await Task.Delay(1, Token);
        }
    }
}
