namespace Ham4Db.Production.Tests;

/// <summary>The manual's recipes for patches and major upgrades, under writes.</summary>
public sealed class UpdateTests(Supplies supplies)
{
    private const string UseNewRelease = """
        rm -f /etc/apt/sources.list.d/*
        echo 'deb [trusted=yes] file:/mnt/trixie ./' >/etc/apt/sources.list
        apt-get -qq update
        """;

    // The hosts reach no archive. This hook shows when apt has run, and takes long enough to be interrupted.
    private const string WatchApt = """
        rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
        echo 'APT::Update::Pre-Invoke { "echo ran >>/root/updates; touch /run/updated; systemctl restart ham4db-agent; sleep 5"; };' >/etc/apt/apt.conf.d/watch
        """;

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task Each_host_is_updated_and_rebooted_once_although_the_manager_dies(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();
        await AssertRefusedAsync(lab, "There is no /etc/ham4db/update");
        await OnServersAsync(lab, shop, @"printf '#!/bin/sh\nexit 7\n' | install -m 775 /dev/stdin /etc/ham4db/update");
        await AssertRefusedAsync(lab, "only root may be able to write");

        await shop.SurviveAsync("failed update", async () =>
        {
            await OnServersAsync(lab, shop, "chmod 700 /etc/ham4db/update");
            await AssertRefusedAsync(lab, "ended with exit code 7");
            await lab.RunAsync("db3", "[ ! -e /var/lib/ham4db-update ]");
            await shop.RunAsync("m1", $"ham4db start db2:{lab.Port}");
        });

        await OnServersAsync(lab, shop, WatchApt);
        await shop.SurviveAsync("update and reboot", () =>
            Task.WhenAll([
                shop.FollowAsync("maintenance.md", ["patch"]),
                KillManagerAsync(lab),
                .. shop.Servers.Select(server => lab.ControlAsync("again", server)),
            ])
        );
        await OnServersAsync(lab, shop, "[ \"$(cat /root/updates)\" = ran ]; [ ! -e /run/updated ]");
    }

    [LongFact]
    public async Task MariaDB_is_upgraded_one_server_at_a_time()
    {
        await using var lab = new Lab(await supplies.AddUpgradeAsync(), "mariadb");
        using var shop = new Shop(lab) { WaitsForever = true };
        await PrepareUpgradeAsync(lab, shop);
        await AssertVersionAsync(lab, shop, "version", "10.11.");

        await shop.SurviveAsync("upgrade", () => shop.FollowAsync("maintenance.md", ["upgrade mariadb"]));

        await AssertVersionAsync(lab, shop, "version", "11.8.");
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [LongFact]
    public async Task PostgreSQL_is_upgraded_in_a_pause()
    {
        await using var lab = new Lab(await supplies.AddUpgradeAsync(), "postgresql");
        using var shop = new Shop(lab) { WaitsForever = true };
        await PrepareUpgradeAsync(lab, shop);
        await shop.RunAsync("m1", "ham4db set shop work_mem=7MB");
        await OnServersAsync(
            lab,
            shop,
            "apt-get -qy install postgresql-17; [ ! -d /etc/postgresql/17/main ] || pg_dropcluster --stop 17 main"
        );
        await AssertVersionAsync(lab, shop, "server_version", "15.");

        await shop.SurviveAsync("upgrade", async () =>
        {
            await shop.FollowAsync("maintenance.md", ["upgrade postgresql"]);
            Assert.Contains(
                "ham4db-agent refresh",
                await lab.RefusedAsync("m1", "ham4db resume shop --from db1 --confirm"),
                StringComparison.Ordinal
            );
            await shop.FollowAsync("maintenance.md", ["upgraded postgresql"]);
        });

        await AssertVersionAsync(lab, shop, "server_version", "17.");
        await AssertVersionAsync(lab, shop, "work_mem", "7MB");
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    private static async Task PrepareUpgradeAsync(Lab lab, Shop shop)
    {
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();
        await OnServersAsync(lab, shop, UseNewRelease);
    }

    private static async Task KillManagerAsync(Lab lab)
    {
        await lab.UntilAsync("db2", "[ -e /root/updates ]");
        await lab.RunAsync("m1", "systemctl kill -s KILL ham4db; systemctl restart ham4db");
    }

    private static async Task AssertRefusedAsync(Lab lab, string reason) =>
        Assert.Contains(
            reason,
            await lab.RefusedAsync(
                "m1",
                "set -o pipefail; ham4db rolling-restart shop --update 2>&1 | tr -s '\\n ' ' '"
            ),
            StringComparison.Ordinal
        );

    private static async Task AssertVersionAsync(Lab lab, Shop shop, string setting, string start) =>
        Assert.All(await Task.WhenAll(shop.Servers.Select(server => lab.ShowAsync(server, setting))), value =>
            Assert.StartsWith(start, value, StringComparison.Ordinal)
        );

    private static Task<string[]> OnServersAsync(Lab lab, Shop shop, string commands) =>
        Task.WhenAll(shop.Servers.Select(server => lab.RunAsync(server, commands)));
}
