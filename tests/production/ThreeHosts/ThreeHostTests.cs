namespace Ham4Db.Production.Tests;

/// <summary>The recommended layout under writes through its virtual IP. No test repairs anything.</summary>
public sealed class ThreeHostTests(Supplies supplies)
{
    [Fact]
    public async Task The_manual_gives_a_protected_cluster_that_survives_a_switchover_and_a_power_failure()
    {
        await using var trio = await Trio.SetUpAsync(supplies, "mariadb");
        var (lab, shop) = (trio.Lab, trio.Shop);
        await shop.StartWritingAsync();
        await trio.UntilMonitoredFromElsewhereAsync();

        await shop.RunAsync("db3", "ham4db set shop lock_wait_timeout=7");
        await shop.SurviveAsync("switchover", () => shop.RunAsync("db1", "ham4db switchover shop --to db2:3306"));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));

        Assert.Equal("7", await lab.ShowAsync("db2", "lock_wait_timeout"));
        Assert.InRange(Manual.ThreeHosts.Count(), 1, 12);

        // The native client has code only for the responses that it was compiled for.
        await lab.UntilAsync("db1", "ham4db check");
        await lab.RunAsync(
            "db1",
            """
            for command in status agents analysis clusters managers problems recoveries topology; do ham4db $command; done
            ham4db status shop
            ham4db topology shop
            ham4db topology shop --at "$(date -u +%FT%TZ)"
            uid=$(ham4db recoveries --json | grep -oP '"uid": *"\K[0-9a-f]{8}' | sed -n 1p)
            ham4db recoveries "${uid:?}"
            """
        );
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task The_loss_of_any_host_loses_no_row_and_needs_no_operator(string engine)
    {
        await using var trio = await Trio.SetUpAsync(supplies, engine);
        var (lab, shop) = (trio.Lab, trio.Shop);
        await shop.StartWritingAsync();

        // The first host begins with both the primary and the virtual IP.
        foreach (var host in shop.Servers)
        {
            await trio.UntilMonitoredFromElsewhereAsync();
            await shop.SurviveAsync($"power failure of {host}", () => LoseAsync(trio, host, "off", "on"));
        }

        await trio.AcknowledgeAsync();
        var holder = await trio.FindHolderAsync();
        await shop.SurviveAsync("partition of the virtual IP's host", () => LoseAsync(trio, holder, "cut", "heal"));
        await shop.SurviveAsync("partition of the primary", () =>
            ProductionTests.FailPrimaryAsync(lab, shop, "cut", "heal")
        );
        await shop.SurviveAsync("kill -9", async () => await lab.CrashAsync(await shop.FindPrimaryAsync()));
        await shop.SurviveAsync("power failure of every host", async () =>
        {
            await lab.ControlAsync(["off", .. lab.Hosts]);
            await Task.WhenAll(lab.Hosts.Select(host => lab.ControlAsync("on", host)));
        });
        await trio.FindHolderAsync();
    }

    [LongFact]
    public async Task The_virtual_IP_follows_a_running_router_and_mistakes_are_named()
    {
        await using var trio = await Trio.SetUpAsync(supplies, "mariadb");
        var (lab, shop) = (trio.Lab, trio.Shop);
        await shop.StartWritingAsync();
        Assert.Contains("already serves", await shop.RunAsync("db1", trio.RouterCommand), StringComparison.Ordinal);
        await AssertRefusedAsync(trio, "10.0.0.1", "Another machine uses");
        await AssertRefusedAsync(trio, "10.0.0.13", "is an address of this host");
        await AssertRefusedAsync(trio, "10.0.1.100", "not a host address in any network");
        await lab.RunAsync("db3", "systemctl stop keepalived; nft insert rule inet filter input ip protocol 112 drop");
        await AssertRefusedAsync(trio, Manual.VirtualIp, "let this host receive VRRP");
        await lab.RunAsync("db3", "systemctl reload nftables; systemctl start keepalived");

        await shop.SurviveAsync("stop of the holder's HAProxy", async () =>
        {
            await lab.RunAsync("db1", "systemctl stop haproxy");
            await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
            await lab.RunAsync("db1", "systemctl start haproxy");
        });
        Assert.NotEqual("db1", await trio.FindHolderAsync());

        await shop.SurviveAsync("stop of every keepalived", async () =>
        {
            await Task.WhenAll(lab.Hosts.Select(host => lab.RunAsync(host, "systemctl stop keepalived")));
            await lab.UntilAsync("db1", "ham4db status | grep 'No router responds at the virtual IP'");
            await Task.WhenAll(lab.Hosts.Select(host => lab.RunAsync(host, "systemctl start keepalived")));
        });

        var holder = await trio.FindHolderAsync();
        var givingUp = trio.RouterCommand.Replace(Manual.VirtualIp, "none", StringComparison.Ordinal);
        await shop.SurviveAsync("--virtual-ip none", () => shop.RunAsync(holder, givingUp));
        Assert.NotEqual(holder, await trio.FindHolderAsync());
    }

    [LongFact]
    public async Task A_lost_host_is_replaced_with_all_its_roles()
    {
        await using var trio = await Trio.SetUpAsync(supplies, "mariadb");
        var (lab, shop) = (trio.Lab, trio.Shop);
        await shop.StartWritingAsync();
        await lab.AddAsync(["db4"]);

        await shop.SurviveAsync("replacement", async () =>
        {
            await lab.ControlAsync("off", "db3");
            shop.Servers[2] = "db4";
            await shop.FollowAsync("setup.md", ["replace"]);
        });

        await lab.RunAsync("db4", "ham4db hosts | grep db3: | { ! grep -v removed; }");
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [LongFact]
    public async Task PgBouncer_hides_switchovers_from_clients_and_follows_failovers()
    {
        await using var trio = await Trio.SetUpAsync(supplies, "postgresql", "pgbouncer");
        var (lab, shop) = (trio.Lab, trio.Shop);
        using var client = new PooledClient(lab);
        await client.StartAsync(shop);
        await shop.StartWritingAsync();
        Assert.Contains("already serves", await shop.RunAsync("db1", trio.RouterCommand), StringComparison.Ordinal);

        foreach (var host in new[] { "db2", "db3", "db1" })
        {
            await shop.SurviveAsync("switchover", () =>
                shop.RunAsync("db1", $"ham4db switchover shop --to {host}:5432")
            );
        }

        await client.UntilWritingAsync();
        Assert.Empty(client.ReadErrors());
        await Task.WhenAll(
            lab.Hosts.Select(host => lab.RunAsync(host, "! grep ' ham4db@postgres FATAL' /var/log/postgresql/*.log"))
        );

        // A role and a database that are created later need no change of PgBouncer, and a superuser stays outside.
        await lab.QueryAsync(
            "db1",
            "CREATE ROLE blog LOGIN PASSWORD 'secret'; CREATE ROLE boss LOGIN SUPERUSER PASSWORD 'secret'; CREATE DATABASE blog;"
        );
        var query = $"secret@{Manual.VirtualIp}:6432/blog -Atc 'SELECT current_user'";
        Assert.Equal("blog", await lab.ControlAsync("client", $"psql postgresql://blog:{query}"));
        await lab.ControlAsync("client", $"! psql postgresql://boss:{query}");
        await lab.QueryAsync("db1", "DROP ROLE boss");

        await shop.SurviveAsync("kill -9", () => lab.CrashAsync("db1"));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
        var holder = await trio.FindHolderAsync();
        await shop.SurviveAsync("loss of the virtual IP's host", () => LoseAsync(trio, holder, "off", "on"));
        await client.UntilWritingAsync();
        Assert.Equal(0, await client.CountLostAsync(await shop.FindPrimaryAsync()));
    }

    private static async Task LoseAsync(Trio trio, string host, string fault, string repair)
    {
        await trio.Lab.ControlAsync(fault, host);
        await trio.Shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
        await trio.Lab.ControlAsync(repair, host);
    }

    private static async Task AssertRefusedAsync(Trio trio, string address, string cause)
    {
        var command = trio.RouterCommand.Replace(Manual.VirtualIp, address, StringComparison.Ordinal);
        var output = await trio.Lab.RefusedAsync("db3", trio.Shop.WithTokens(command));
        Assert.Contains(cause, output, StringComparison.Ordinal);
    }
}
