using System.Net.Sockets;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Sessions;
using Ham4Db.Engines.MySql.Tests.Support;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

/// <summary>G2: a fence that is interrupted does not leave a primary whose commits wait for no replica.</summary>
public sealed class UnblockerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MySql, "source")]
    [LongData(Flavor.MariaDb, "master")]
    public async Task Commits_wait_again_although_the_manager_is_gone(Flavor flavor, string side)
    {
        await using var lab = await Lab.StartAsync(flavor, semiSync: true);
        var (key, patience) = (Lab.Key(lab.Primary), Lab.Second * 60);
        var table = $"{lab.Topology.DemoSchema}.writes";
        await lab.Primary.ExecuteAsync($"GRANT SELECT, LOCK TABLES ON *.* TO {lab.Topology.ManagerUser}", Token);

        // The fence spares its own account, so this lock keeps it waiting.
        var opener = new ConnectionOpener(lab.Options);
        using var holder = await opener.OpenAsync(key, patience, Token);
        using var fence = await opener.OpenAsync(key, patience, Token);

        await holder.ExecuteAsync($"LOCK TABLES {table} WRITE", patience, Token);
        var switching = fence.ExecuteAsync("SET GLOBAL read_only = ON", patience, Token);
        Socket? socket = null;
        var helping = Task.CompletedTask;
        for (var attempts = 0; await IsOnAsync(); )
        {
            // The wait is off only briefly, so this loop can miss it.
            if (helping.IsCompleted)
            {
                await helping;
                Assert.True(++attempts < 50, "The wait was never turned off.");
                helping = SemiSyncUnblocker.HelpAsync(switching, fence.Id, OpenHelperAsync, patience, Token);
            }
        }

        socket!.Close(timeout: 0);

        await Lab.EventuallyAsync("commits wait again", IsOnAsync);
        await holder.ExecuteAsync("UNLOCK TABLES", patience, Token);
        await switching;
        await helping.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );

        async Task<ServerConnection> OpenHelperAsync()
        {
            var helper = await opener.OpenAsync(key, patience, Token);
            socket = helper.Socket;
            return helper;
        }

        async Task<bool> IsOnAsync() =>
            (await holder.ExecuteAsync($"SELECT @@global.rpl_semi_sync_{side}_enabled", patience, Token)).Scalar
                is "1"
                    or "ON";
    }
}
