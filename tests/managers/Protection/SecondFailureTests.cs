using Ham4Db.Managers.Tests.Sites;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>A new primary that fails before any replica has the commits that it inherited.</summary>
public sealed class SecondFailureTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, LongData("postgresql"), LongData("mariadb")]
    public async Task The_next_term_takes_them_from_the_first_primary(string engine)
    {
        await using var lab = await SiteLab.StartAsync(engine, far: 0);
        foreach (var behind in (int[])[1, 3])
        {
            await lab.Network.CutAsync(0, behind, Token);
            await lab.Network.CutAsync(2, behind, Token);
        }

        await lab.AwaitWritesAsync();
        await lab.Writer.StopAsync();
        lab.Servers[0].Kill();

        // The rejoin must not give the first primary's data a new source.
        await lab.Network.CutAsync(0, 2, Token);
        await lab.Cluster.WaitAsync("the first failover", async () => await FindPrimaryAsync(lab) == 2);
        lab.Kill(2);
        await lab.Network.HealAsync(Token);
        if (engine == "mariadb")
        {
            await lab.Servers[0].StartAgainAsync(Token);
        }

        await lab.Cluster.WaitAsync("the second failover", async () => await FindPrimaryAsync(lab) is 0 or 1 or 3);
        var primary = await FindPrimaryAsync(lab);
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token));
        await lab.PowerOnAsync(2);
        await lab.Cluster.WaitAsync("every rejoin", async () =>
            (await Task.WhenAll(SiteLab.MainSite.Except([primary]).Select(lab.ReadSourceAsync))).All(source =>
                source == primary
            )
        );
    }

    private static async Task<int> FindPrimaryAsync(SiteLab lab)
    {
        var primary = $"{(await lab.Cluster.FindAsync())?.GetProperty("primary")}";
        return lab.Servers.ToList().FindIndex(server => primary.Contains(server.Host, StringComparison.Ordinal));
    }
}
