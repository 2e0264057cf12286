using Ham4Db.Engines.MySql.Tests.Support;
using Ham4Db.Topologies;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Liveness;

/// <summary>A request to become read-only that the network delivers late.</summary>
public sealed class WithdrawalTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb, "nobody")]
    [InlineData(Flavor.MariaDb, "its sender")]
    [InlineData(Flavor.MariaDb, "another manager")]
    [InlineData(Flavor.MySql, "another manager")]
    public async Task It_ends_no_client_on_its_way_and_takes_effect_unless_it_is_withdrawn(Flavor flavor, string by)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 1, semiSync: false);
        using var proxy = new DelayingProxy(lab.Primary.Port);
        using var sender = lab.NewEngine(lab.Options);
        var key = Lab.Key(lab.Primary) with { Port = proxy.Port };
        Assert.True((await sender.ProbeAsync(key, Lab.Second * 10, Token)).Succeeded);

        proxy.Delay();
        Assert.False(await sender.TryFenceAsync(key, Lab.Second / 5, Token));
        Assert.Equal(0, await lab.Primary.QueryAsync<int>("SELECT SLEEP(1)", Token));

        if (by == "its sender")
        {
            await sender.WithdrawFenceAsync(key, Token);
        }
        else if (by == "another manager")
        {
            await using var session = await lab.SessionAsync(lab.Primary);
            await session.SetReadOnlyAsync(readOnly: false, Token);
        }

        proxy.Deliver();
        if (by == "nobody")
        {
            await lab.UntilReadOnlyAsync(lab.Primary);
            return;
        }

        await Task.Delay(Lab.Second, Token);
        Assert.False((await lab.ProbeAsync(lab.Primary)).IsReadOnly);
        Assert.True(await sender.TryFenceAsync(key, Lab.Second * 10, Token));
    }
}
