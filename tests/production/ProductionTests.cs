namespace Ham4Db.Production.Tests;

/// <summary>The manual's setup from the packages, and what then happens to it under writes. No test repairs anything.</summary>
public sealed class ProductionTests(Supplies supplies)
{
    [LongFact]
    public async Task Dedicated_hosts_give_a_protected_cluster_that_survives_a_switchover_and_a_power_failure()
    {
        await using var lab = new Lab(supplies, "mariadb");
        await FollowManualAndFailAsync(lab);
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task The_manual_works_on_Debian_12(string engine)
    {
        await using var lab = new Lab(await supplies.AddDebian12Async(), engine);
        await FollowManualAndFailAsync(lab);
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task The_tutorial_gives_a_protected_cluster_and_keeps_its_rows(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        var page = lab.IsPostgreSql ? "getting-started-postgresql.md" : "getting-started.md";
        var commands = Manual.CommandsOf(page, "tutorial").ToList();
        var setup = commands.TakeWhile(line => line.Host != "app").ToList();
        var last = "";
        foreach (var (host, command) in setup)
        {
            last = await shop.RunAsync(host, command);
        }

        Assert.EndsWith("Protected.", last, StringComparison.Ordinal);
        await shop.StartWritingAsync();
        await FollowUnderWritesAsync(lab, shop, commands.Skip(setup.Count));
        Assert.Equal("2", await lab.QueryAsync(await shop.FindPrimaryAsync(), "SELECT COUNT(*) FROM notes"));
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task The_routine_commands_of_the_production_guide_work_under_writes(string engine)
    {
        await using var lab = new Lab(supplies, engine) { HasEveryRole = true };
        using var shop = new Shop(lab);
        await lab.AddAsync(shop.Servers);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        await FollowUnderWritesAsync(lab, shop, Manual.CommandsOf("setup.md", "routine", $"routine {engine}"));
        await lab.RunAsync("db1", "grep -q ham4db_row /root/ham4db-store.sql");
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task No_failure_and_no_routine_task_loses_a_row_or_needs_an_operator(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync(Lab.Numbers.Keys);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        await shop.SurviveAsync("switchover", () => shop.RunAsync("m2", $"ham4db switchover shop --to db2:{lab.Port}"));
        await shop.SurviveAsync("kill -9", () => lab.CrashAsync("db2"));
        await shop.SurviveAsync("power failure", () => FailPrimaryAsync(lab, shop, "off", "on"));
        await shop.SurviveAsync("partition", () => FailPrimaryAsync(lab, shop, "cut", "heal"));
        await shop.SurviveAsync("hung agent", () => HangAgentAsync(lab, shop));
        await shop.SurviveAsync("drill", () => shop.RunAsync("m1", "ham4db drill shop --switch-back --confirm"));
        await shop.SurviveAsync("drill with an isolated primary", () =>
            shop.RunAsync("m2", "ham4db drill shop --fault isolate --confirm")
        );
        await shop.SurviveAsync("power failure of both replicas", () => FailReplicasAsync(lab, shop));
        await shop.SurviveAsync("switchover, and power failure of every host", () => FailSiteAsync(lab, shop));
        await shop.SurviveAsync("certificate renewal", () => RenewAsync(lab, shop));
        await shop.SurviveAsync("rebuild", async () =>
            await shop.RunAsync("m1", $"ham4db rebuild {await FindReplicaAsync(shop)}:{lab.Port} --confirm")
        );
        await AssertRunInUnitsAsync(lab, shop);
        await shop.SurviveAsync("password rotation", () => RotateAsync(lab, shop));
        await shop.SurviveAsync("new replica", () => AddReplicaAsync(lab, shop));
        await shop.SurviveAsync("removal", () => RemoveAsync(lab, shop));
        await shop.SurviveAsync("return of the removed host", () => ReturnAsync(lab, shop));
        await shop.SurviveAsync("removal of a manager", () => RemoveManagerAsync(lab, shop));
    }

    [Theory, LongData("mariadb"), LongData("mysql")]
    public async Task Replicas_return_to_a_primary_that_is_full_of_commits_that_wait_for_them(string engine)
    {
        await (engine == "mysql" ? supplies.AddMySqlAsync() : Task.CompletedTask);
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync(["m1", .. shop.Servers]);
        await shop.FollowManualAsync(skips: "ham4db storage share shop");
        await lab.QueryAsync("db1", "SET GLOBAL max_connections = 30");
        await shop.StartWritingAsync("10.0.0.11");

        // Each client gives up after a second, and leaves its commit behind.
        var insert =
            $"timeout 1 {lab.MySqlClient} -h 10.0.0.11 -u shop -p{shop.Password} shop -e \"INSERT INTO orders VALUES ($id)\"";
        var clients = lab.ControlAsync("client", $"for id in $(seq 300); do {insert} 2>&1 & sleep 0.2; done");
        await shop.SurviveAsync("power failure of both replicas", () => FailReplicasAsync(lab, shop));

        Assert.Contains("Too many connections", await clients, StringComparison.Ordinal);
        Assert.Equal("30", await lab.QueryAsync("db1", "SELECT @@max_connections"));
    }

    private static async Task FollowManualAndFailAsync(Lab lab)
    {
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(Manual.Commands.Select(line => line.Host).Distinct());
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        // Debian's mariadb-upgrade would have written this file after the start of the copy.
        await (
            lab.IsPostgreSql
                ? Task.CompletedTask
                : lab.RunAsync(
                    "db3",
                    "[ -s /var/lib/mysql/*_upgrade_info -a /var/lib/mysql/*_upgrade_info -ot /run/mysqld/mysqld.pid ]"
                )
        );

        await shop.RunAsync("m3", $"ham4db set shop {(lab.IsPostgreSql ? "geqo_effort" : "lock_wait_timeout")}=7");
        await shop.SurviveAsync("switchover", () => shop.RunAsync("m2", $"ham4db switchover shop --to db2:{lab.Port}"));
        await shop.SurviveAsync("power failure", () => FailPrimaryAsync(lab, shop, "off", "on"));
        Assert.Equal("7", await lab.ShowAsync("db2", lab.IsPostgreSql ? "geqo_effort" : "lock_wait_timeout"));
    }

    // Like a reader, it lets the cluster become healthy after each command.
    private static async Task FollowUnderWritesAsync(Lab lab, Shop shop, IEnumerable<(string, string)> commands)
    {
        foreach (var (host, command) in commands)
        {
            await shop.SurviveAsync(command, () => FollowAsync(lab, shop, host, command));
        }
    }

    private static Task FollowAsync(Lab lab, Shop shop, string host, string command)
    {
        // The application is outside the hosts, and does not know their names.
        if (host == "app")
        {
            var query = command
                .Replace("lb1", "10.0.0.31", StringComparison.Ordinal)
                .Replace("PASSWORD", shop.Password, StringComparison.Ordinal);
            return lab.ControlAsync("client", query);
        }

        // The hosts have this version already, so apt would do nothing.
        var installs = command.StartsWith("apt install", StringComparison.Ordinal);
        return installs ? lab.InstallAsync(host) : shop.RunAsync(host, command);
    }

    private static async Task<string> FindReplicaAsync(Shop shop)
    {
        var primary = await shop.FindPrimaryAsync();
        return shop.Servers.First(server => server != primary);
    }

    internal static async Task FailPrimaryAsync(Lab lab, Shop shop, string fault, string repair)
    {
        var primary = await shop.FindPrimaryAsync();
        await lab.ControlAsync(fault, primary);
        await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);

        // For a moment, the store has what the other managers saw before they returned to it.
        await lab.UntilAsync(lab.Manager, "{ ham4db status shop || true; } | { ! grep -A 9 'Not protected'; }");
        await lab.ControlAsync(repair, primary);
    }

    private static async Task HangAgentAsync(Lab lab, Shop shop)
    {
        var primary = await shop.FindPrimaryAsync();
        await lab.RunAsync(primary, "kill -STOP $(systemctl show -P MainPID ham4db-agent)");
        await lab.UntilAsync(
            primary,
            "journalctl -b -u ham4db-agent | grep 'The agent hung, so the primary is suspended'"
        );
    }

    // The store's own commits wait for them too, and their firewalls keep them from resetting their old connections.
    internal static async Task FailReplicasAsync(Lab lab, Shop shop)
    {
        var replicas = shop.Servers.Except([await shop.FindPrimaryAsync()]).ToList();
        await lab.ControlAsync(["off", .. replicas]);
        await Task.Delay(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);
        await Task.WhenAll(replicas.Select(replica => lab.ControlAsync("on", replica)));
    }

    // Otherwise systemctl could not stop them, and a shutdown of the host would kill them.
    private static Task<string[]> AssertRunInUnitsAsync(Lab lab, Shop shop) =>
        Task.WhenAll(
            shop.Servers.Select(server =>
                lab.RunAsync(
                    server,
                    $"systemctl is-active {(lab.IsPostgreSql ? $"postgresql@{Lab.PostgreSqlVersion}-main" : "mariadb")}"
                )
            )
        );

    // The replicas' new source must be on disk by the end of the switchover.
    private static async Task FailSiteAsync(Lab lab, Shop shop)
    {
        await shop.RunAsync("m1", $"ham4db switchover shop --to {await FindReplicaAsync(shop)}:{lab.Port}");
        await lab.ControlAsync(["off", .. lab.Hosts]);
        await Task.WhenAll(lab.Hosts.Select(host => lab.ControlAsync("on", host)));
    }

    private static async Task RenewAsync(Lab lab, Shop shop)
    {
        foreach (var server in shop.Servers)
        {
            await lab.RunAsync(server, "ham4db-agent renew");
        }

        foreach (var server in shop.Servers)
        {
            var served =
                $"openssl s_client -connect localhost:{lab.Port} -starttls {(lab.IsPostgreSql ? "postgres" : "mysql")} </dev/null 2>/dev/null";
            await lab.UntilAsync(
                server,
                $"[ $({served} | openssl x509 -noout -serial) = $(openssl x509 -noout -serial -in /etc/ham4db/host/host.pem) ]"
            );
        }
    }

    private static async Task RotateAsync(Lab lab, Shop shop)
    {
        await shop.RunAsync("m3", "ham4db rotate-passwords shop");
        var accounts = lab.IsPostgreSql
            ? "SELECT rolname FROM pg_roles WHERE rolcanlogin"
            : "SELECT user FROM mysql.user";
        var names = (await lab.QueryAsync(await shop.FindPrimaryAsync(), accounts)).Split('\n');
        Assert.Contains("ham4db_manager_b", names);
        await lab.RunAsync(
            "db1",
            "! grep -rlaE 'H-[0-9a-f]{28}a1' /var/log /var/lib/mysql /var/lib/postgresql --exclude='*master.info'"
        );
        Assert.DoesNotContain(names, name => name.EndsWith("_a", StringComparison.Ordinal));
    }

    // The store must follow the primary to a server that its address does not name.
    private static async Task AddReplicaAsync(Lab lab, Shop shop)
    {
        await shop.RunAsync("m1", "ham4db token");
        await shop.RunAsync("db4", "ham4db-agent join m2:3000 --token TOKEN");
        await shop.RunAsync("m1", "ham4db replica add db4 --cluster shop");
        shop.Servers.Add("db4");
        await shop.RunAsync("lb1", Manual.Commands.Single(line => line.Host == "lb1").Command);
        await shop.RunAsync("m1", $"ham4db switchover shop --to db4:{lab.Port}");
    }

    // The managers cannot detach it, because it is cut off from them alone and keeps replicating.
    private static async Task RemoveAsync(Lab lab, Shop shop)
    {
        await lab.RunAsync("db1", "nft insert rule inet filter input ip saddr 10.0.0.20-10.0.0.29 drop");
        await shop.RunAsync("m1", "ham4db hosts remove db1");
        shop.Servers.Remove("db1");
        await lab.RunAsync("db1", "systemctl reload nftables");
        await lab.UntilAsync("db1", "journalctl -b -u ham4db-agent | grep 'db1 was removed'");
        await lab.UntilAsync("db1", "journalctl -b -u ham4db-agent | grep 'ceases to take part'");
        Assert.Contains(
            "needs a new token",
            await lab.RefusedAsync("db1", shop.WithTokens("ham4db-agent join m1:3000 --token TOKEN")),
            StringComparison.Ordinal
        );
    }

    private static async Task RemoveManagerAsync(Lab lab, Shop shop)
    {
        await shop.RunAsync("m1", "ham4db hosts remove m3");
        await lab.UntilAsync("m3", "journalctl -b -u ham4db | grep 'm3 was removed'");
    }

    private static async Task ReturnAsync(Lab lab, Shop shop)
    {
        await shop.RunAsync("m1", "ham4db token");
        await shop.RunAsync("db1", "ham4db-agent join m1:3000 --token TOKEN");
        Assert.Contains(
            "--confirm",
            await lab.RefusedAsync("m1", "ham4db replica add db1 --cluster shop"),
            StringComparison.Ordinal
        );
        await shop.RunAsync("m1", "ham4db replica add db1 --cluster shop --confirm");
        shop.Servers.Add("db1");
    }
}
