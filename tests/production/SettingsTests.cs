namespace Ham4Db.Production.Tests;

/// <summary><c>ham4db set</c>, and edits of the servers' own files, under writes.</summary>
public sealed class SettingsTests(Supplies supplies)
{
    private const string Rule = "host shop reports 10.9.0.0/16 scram-sha-256";
    private const string Hba = "/etc/postgresql/17/main/pg_hba.conf";

    [Theory, LongData("mariadb"), LongData("postgresql"), LongData("mysql")]
    public async Task Settings_reach_every_present_and_future_member_or_none(string engine)
    {
        await (engine == "mysql" ? supplies.AddMySqlAsync() : Task.CompletedTask);
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", "db4", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();
        var (online, offline) = lab.IsPostgreSql
            ? ("geqo_effort", "max_connections")
            : ("lock_wait_timeout", "back_log");
        var original = await lab.ShowAsync("db1", online);

        await RefuseAsync(lab, lab.IsPostgreSql ? "fsync=off" : "sync_binlog=0", "Protection depends");
        await RefuseAsync(lab, $"{online}=soon", "refuses the value");
        await RefuseAsync(lab, "max_conections=7", "Did you mean 'max_connections'?");
        await shop.RunAsync("m1", $"ham4db set shop {online}=7 --dry-run");
        await AssertEverywhereAsync(shop, lab, online, original);
        var memory = lab.IsPostgreSql ? "work_mem=8MB" : "tmp_table_size=32M";
        Assert.StartsWith(
            lab.IsPostgreSql ? "work_mem: 4MB -> 8MB" : "tmp_table_size: 16M -> 32M",
            await shop.RunAsync("m1", $"ham4db set shop {memory} --dry-run"),
            StringComparison.Ordinal
        );

        await shop.SurviveAsync("restarts", async () =>
        {
            await shop.RunAsync("m1", $"ham4db set shop {online}=7 {offline}=222");
            await lab.RunAsync("m1", "ham4db status shop | grep '^  Protected.'");
        });
        await AssertEverywhereAsync(shop, lab, offline, "222");
        await shop.SurviveAsync("rollback", () =>
            RefuseAsync(
                lab,
                lab.IsPostgreSql ? "shared_preload_libraries=missing" : "thread_handling=missing",
                "The former settings are back"
            )
        );
        Assert.Equal(
            new[] { $"{online}=7", $"{offline}=222" }.Order(StringComparer.Ordinal),
            (await shop.RunAsync("m1", "ham4db set shop")).Split('\n')
        );

        await (lab.IsPostgreSql ? ChangeAccessRulesAsync(lab, shop) : ChangeAppliersAsync(lab, shop));
        await shop.SurviveAsync("new replica", async () =>
        {
            await shop.RunAsync("db4", "ham4db-agent join m1:3000 --token TOKEN");
            await (lab.IsPostgreSql ? Task.CompletedTask : RefuseFiltersAsync(lab));
            await shop.RunAsync("m1", "ham4db replica add db4 --cluster shop");
            await shop.RunAsync("lb1", Manual.Commands.Single(line => line.Host == "lb1").Command);
            shop.Servers.Add("db4");
        });
        await AssertEverywhereAsync(shop, lab, online, "7");
        await AssertEverywhereAsync(shop, lab, offline, "222");

        await shop.SurviveAsync("unset", () => shop.RunAsync("m1", $"ham4db set shop --unset {online}"));
        await AssertEverywhereAsync(shop, lab, online, original);
        await (lab.IsPostgreSql ? LowerLimitAsync(lab, shop) : EditFileAsync(lab, shop));
    }

    private static async Task RefuseAsync(Lab lab, string arguments, string reason)
    {
        var output = await lab.RefusedAsync("m1", $"ham4db set shop {arguments}");
        Assert.True(output.Contains(reason, StringComparison.Ordinal), output);
    }

    private static async Task AssertEverywhereAsync(Shop shop, Lab lab, string name, string value) =>
        Assert.All(await Task.WhenAll(shop.Servers.Select(server => lab.ShowAsync(server, name))), shown =>
            Assert.Equal(value, shown)
        );

    private static async Task ChangeAccessRulesAsync(Lab lab, Shop shop)
    {
        await lab.RunAsync(await shop.FindPrimaryAsync(), $"echo '{Rule}' >>{Hba}");
        await lab.UntilAsync("m1", $"{{ ham4db check shop || true; }} | tr -s '\\n ' ' ' | grep 'pg_hba.conf lacks'");
        await RefuseAsync(lab, "--add-rule 'host all all all guess'", "refuses the access rules");

        await shop.RunAsync("m1", $"ham4db set shop --add-rule '{Rule}'");

        Assert.DoesNotContain(
            "lock applications out",
            await shop.RunAsync("m1", "ham4db check shop"),
            StringComparison.Ordinal
        );
        await Task.WhenAll(shop.Servers.Select(server => lab.RunAsync(server, $"grep -x '{Rule}' {Hba}")));
    }

    // A MariaDB replica refuses this setting while it replicates.
    private static async Task ChangeAppliersAsync(Lab lab, Shop shop)
    {
        var name = lab.Engine == "mysql" ? "replica_parallel_workers" : "slave_parallel_threads";
        await shop.SurviveAsync("appliers", () => shop.RunAsync("m1", $"ham4db set shop {name}=2"));
        await AssertEverywhereAsync(shop, lab, name, "2");
    }

    private static async Task RefuseFiltersAsync(Lab lab)
    {
        var file = $"/etc/mysql/{lab.Engine}.conf.d/60-reports.cnf";
        var restart = $"systemctl restart {lab.Engine}";
        await lab.RunAsync("db4", $"printf '[mysqld]\\nreplicate_wild_do_table = shop.%%\\n' >{file}; {restart}");
        var output = await lab.RefusedAsync("m1", "ham4db replica add db4 --cluster shop");
        Assert.Contains("db4: Replication filters", output, StringComparison.Ordinal);
        await lab.RunAsync("db4", $"rm {file}; {restart}");
    }

    private static async Task LowerLimitAsync(Lab lab, Shop shop)
    {
        await shop.SurviveAsync("lower limit", () => shop.RunAsync("m1", "ham4db set shop max_connections=150"));
        await AssertEverywhereAsync(shop, lab, "max_connections", "150");
    }

    // The last server has inherited this setting from the primary.
    private static async Task EditFileAsync(Lab lab, Shop shop)
    {
        await shop.SurviveAsync("edited file", () =>
            lab.RunAsync(
                "db4",
                $"printf '[mysqld]\\nmax_connections = 333\\n' >/etc/mysql/{lab.Engine}.conf.d/60-own.cnf; systemctl restart {lab.Engine}"
            )
        );
        Assert.Equal("333", await lab.ShowAsync("db4", "max_connections"));
    }
}
