using Ham4Db.Managers.Tests.Sites;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>A PostgreSQL primary that is restored to a time when it was the primary before.</summary>
public sealed class EarlierTermTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [LongFact]
    public async Task It_is_replaced_by_a_standby_with_the_later_timeline()
    {
        await using var lab = await SiteLab.StartAsync("postgresql", far: 0);
        var backup = await DataCopy.TakeAsync((PostgreSqlNode)lab.Servers[0], Token);
        await SwitchAsync(lab, 2);
        await SwitchAsync(lab, 0);

        // A running manager would replace the primary before its return.
        lab.Manager.Kill();
        lab.Kill(0);
        backup.Restore();
        await lab.PowerOnAsync(0);
        await lab.Manager.StartAsync();

        var primary = await lab.AwaitWritesAsync();
        await lab.Writer.StopAsync();
        Assert.NotEqual(0, primary);
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token));
        await lab.Cluster.WaitAsync("the restored server's rejoin", async () =>
            await lab.ReadSourceAsync(0) == primary
        );
    }

    private static async Task SwitchAsync(SiteLab lab, int server)
    {
        await lab.Manager.RunAsync("switchover", lab.Name, "--to", lab.Address(server));
        Assert.Equal(server, await lab.AwaitWritesAsync());
        await lab.AwaitHealthAsync();
    }
}
