namespace Ham4Db.Production.Tests;

/// <summary>The primary's host fails while no manager runs, in the layout whose store is on that primary.</summary>
public sealed class AbsentManagerTests(Supplies supplies)
{
    private const string Unprotected = "degrade-policy";

    // An elected primary restarts outside recovery, where a session can override read-only mode. Exit code 124 is the timeout.
    private const string InsertStaysUnconfirmed = """
        cd /
        timeout 8 runuser -u postgres -- psql shop -c 'SET default_transaction_read_only = off' -c 'INSERT INTO orders VALUES (1)' && exit 1
        [ $? = 124 ]
        """;

    private static readonly string[] Managers = ["m1", "m2", "m3"];

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task Managers_that_start_again_replace_it(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync(Manual.Commands.Select(line => line.Host).Distinct());
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        await shop.SurviveAsync("every manager, then the primary", async () =>
        {
            await ControlManagersAsync(lab, "stop");
            await lab.ControlAsync("off", "db1");
            await ControlManagersAsync(lab, "start");
            await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
            await lab.ControlAsync("on", "db1");
        });
    }

    [LongFact]
    public async Task With_a_standby_site_PostgreSQL_boots_read_only_until_a_manager_confirms_it()
    {
        await using var lab = new Lab(supplies, "postgresql");
        using var shop = new Shop(lab);
        await lab.AddAsync(Lab.Numbers.Keys);
        await shop.FollowManualAsync();
        await shop.RunAsync("m1", "ham4db token");
        await shop.RunAsync("db4", "ham4db-agent join m1:3000 --token TOKEN");
        await shop.RunAsync("m1", "ham4db replica add db4 --cluster shop");
        await shop.RunAsync("m1", "ham4db place db4:5432 --site dr");
        await shop.RunAsync("lb1", Manual.Commands.Single(line => line.Host == "lb1").Command);
        shop.Servers.Add("db4");
        await shop.StartWritingAsync();
        await lab.UntilAsync("db1", "grep -i '\"hasStandbySite\": *true' /var/lib/ham4db-agent/lease.json");

        await shop.SurviveAsync("reboot of the primary without managers", async () =>
        {
            await ControlManagersAsync(lab, "stop");
            await lab.RunAsync("db1", "systemctl disable ham4db-agent; sync -f /");
            await lab.ControlAsync("off", "db1");
            await lab.ControlAsync("on", "db1");
            await lab.UntilAsync("db1", "pg_isready");
            Assert.Equal("t", await lab.QueryAsync("db1", "SELECT pg_is_in_recovery()"));
            await lab.RunAsync("db1", "systemctl enable --now ham4db-agent");
            await ControlManagersAsync(lab, "start");
        });

        await shop.SurviveAsync("restart of the elected primary without managers and its agent", async () =>
        {
            var primary = await shop.FindPrimaryAsync();
            await RestartAloneAsync(lab, primary);
            await lab.RunAsync(primary, InsertStaysUnconfirmed);
            await lab.RunAsync(primary, "systemctl start ham4db-agent");
            await ControlManagersAsync(lab, "start");
        });

        await shop.SurviveAsync(
            "restart of the primary without elections, managers and its agent",
            async () =>
            {
                var primary = await shop.FindPrimaryAsync();
                await lab.RunAsync("m1", "ham4db desired shop --when-too-few degrade");
                await lab.UntilAsync(primary, "journalctl -u ham4db-agent | grep 'ceases to take part'");
                await shop.UntilWholeAsync(Unprotected);
                await RestartAloneAsync(lab, primary);
                Assert.Equal("t", await lab.QueryAsync(primary, "SELECT pg_is_in_recovery()"));
                await lab.RunAsync(primary, "systemctl start ham4db-agent");
                await ControlManagersAsync(lab, "start");
            },
            Unprotected
        );

        await shop.SurviveAsync(
            "restart of the primary beside its agent",
            async () =>
            {
                var primary = await shop.FindPrimaryAsync();
                await lab.RunAsync(primary, "systemctl restart postgresql@17-main");
                await lab.UntilAsync(primary, "pg_isready");
                Assert.Equal("f", await lab.QueryAsync(primary, "SELECT pg_is_in_recovery()"));
            },
            Unprotected
        );
    }

    private static async Task RestartAloneAsync(Lab lab, string primary)
    {
        await ControlManagersAsync(lab, "stop");
        Assert.Equal("f", await lab.QueryAsync(primary, "SELECT pg_is_in_recovery()"));
        await lab.RunAsync(primary, "systemctl stop ham4db-agent && systemctl restart postgresql@17-main");
        await lab.UntilAsync(primary, "pg_isready");
    }

    private static Task<string[]> ControlManagersAsync(Lab lab, string command) =>
        Task.WhenAll(Managers.Select(manager => lab.RunAsync(manager, $"systemctl {command} ham4db")));
}
