using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

/// <summary>A request to become read-only that the network delivers late.</summary>
public sealed class WithdrawalTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("nobody")]
    [InlineData("its sender")]
    [InlineData("another manager")]
    public async Task It_takes_effect_unless_it_is_withdrawn(string by)
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1]) });
        Assert.SkipWhen(lab.Topology.Primary.MajorVersion < 15, "The documented account does not exist.");
        using var proxy = new DelayingProxy(lab.Topology.Primary.Port);
        using var sender = EngineLab.NewEngine();
        var key = lab.Key(0) with { Port = proxy.Port };
        Assert.True((await sender.PingAsync(key, Second * 10, Token)).IsAlive);

        proxy.Delay();
        Assert.False(await sender.TryFenceAsync(key, Second / 5, Token));
        if (by == "its sender")
        {
            await sender.WithdrawFenceAsync(key, Token);
        }
        else if (by == "another manager")
        {
            await using var session = await lab.OpenAsync(0);
            await session.SetReadOnlyAsync(readOnly: false, Token);
        }

        proxy.Deliver();
        if (by == "nobody")
        {
            await EngineLab.EventuallyAsync("it is read-only", async () => (await lab.ProbeAsync(0)).IsReadOnly);
            return;
        }

        await Task.Delay(Second, Token);
        Assert.False((await lab.ProbeAsync(0)).IsReadOnly);
    }

    [Fact]
    public async Task A_request_that_was_written_but_not_loaded_does_not_take_effect_at_the_next_reload()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1]) });
        await lab.Topology.Primary.ExecuteAsync("ALTER SYSTEM SET default_transaction_read_only = 'on'", Token);

        await lab.Engine.WithdrawFenceAsync(lab.Key(0), Token);
        await lab.Topology.Primary.ExecuteAsync("SELECT pg_reload_conf()", Token);

        await Task.Delay(Second, Token);
        Assert.False((await lab.ProbeAsync(0)).IsReadOnly);
    }
}
