namespace Ham4Db.Production.Tests;

/// <summary>Root on the hosts restores trust after a loss, under writes.</summary>
public sealed class TrustTests(Supplies supplies)
{
    private const string OneManager = "ham4db storage share shop";
    private const string Backup =
        "tar -czf /srv/etc.tar.gz -C /etc ham4db; ham4db-backup save /var/lib/ham4db /srv/store";
    private const string Restore =
        "tar -xzf /srv/etc.tar.gz -C /etc; ham4db-backup restore /srv/store /var/lib/ham4db; chown -R ham4db: /var/lib/ham4db";

    // Both certificates have one key. The first lasts a day, which is less than the time from which Ham4Db warns.
    private const string Authorities = """
        openssl ecparam -name prime256v1 -genkey -noout -out ca.key
        for days in 1 365; do
          openssl req -x509 -key ca.key -subj /CN=Example -days $days -addext keyUsage=keyCertSign -out ca$days.pem
        done
        """;

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task An_outdated_backup_of_the_manager_on_a_new_host_takes_the_cluster_back(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync(skips: OneManager);
        await shop.StartWritingAsync();
        await lab.RunAsync("m1", Backup);
        await shop.RunAsync("m1", "ham4db rotate-passwords shop");

        await shop.SurviveAsync("restored manager", async () =>
        {
            await lab.RunAsync("m1", $"systemctl stop ham4db; rm -r /var/lib/ham4db /etc/ham4db/*; {Restore}");

            // The name m1 still leads here for the test's own commands, but the agents must change to the new one.
            await shop.RunAsync("m1", "ham4db init --address 10.0.0.21; ham4db hosts remove m1");
            await JoinAllAsync(shop, "10.0.0.21:3000");
            await lab.RunAsync("db2", "grep 10.0.0.21 /etc/ham4db/host/settings.json");
            await lab.UntilAsync(
                "m1",
                "{ ham4db status shop || true; } | tr -s '\\n ' ' ' | grep 'ham4db protect shop'"
            );
            await lab.UntilAsync("db2", "journalctl -u ham4db-agent | grep 'keeps its own'");
            await lab.RunAsync("db2", "grep -E 'ham4db_(agent|manager)_b' /etc/ham4db/host/settings.json");
            await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
            await shop.RunAsync("m1", "ham4db protect shop");
        });
        await shop.SurviveAsync("no backup", () => StartWithoutBackupAsync(lab, shop));
        Assert.Equal("db1", await shop.FindPrimaryAsync());

        await shop.SurviveAsync("reinstalled agent", async () =>
        {
            await lab.RunAsync("db3", "systemctl stop ham4db-agent; rm -r /etc/ham4db/* /var/lib/ham4db-agent/*");
            var join = await lab.RunAsync("m1", "ham4db token --replace db3");
            await lab.RunAsync("db3", join);
            await shop.RunAsync("m1", "ham4db protect shop");
        });
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_new_manager_locks_the_lost_ones_out_of_their_store_and_shares_its_own(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();
        var password = await lab.RunAsync("m1", "grep -oP '://ham4db_store:\\K[^@]+' /etc/ham4db/ham4db.env");
        var login = lab.IsPostgreSql
            ? $"psql postgresql://ham4db_store:{password}@db1/ham4db_store -c 'SELECT 1'"
            : $"mariadb -h db1 -u ham4db_store -p{password} -e 'SELECT 1'";
        await lab.RunAsync("db2", login);

        // Only the lost managers could have ended this pause.
        await shop.RunAsync("m1", "ham4db pause shop");
        await shop.SurviveAsync("no backup", () => StartWithoutBackupAsync(lab, shop));
        await lab.RefusedAsync("db2", login);

        await lab.QueryAsync("db1", "DROP DATABASE ham4db_store");
        await shop.SurviveAsync("shared store", () => shop.RunAsync("m1", OneManager));
    }

    [LongFact]
    public async Task A_renewed_CA_and_the_configuration_reach_every_host_and_a_report_has_no_secret()
    {
        await using var lab = new Lab(supplies, "postgresql");
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "m2", "lb1", .. shop.Servers]);
        await lab.RunAsync("m1", $"cd /srv; {Authorities}");
        await shop.RunAsync("m1", "ham4db init --ca-cert /srv/ca1.pem --ca-key /srv/ca.key");
        await lab.RunAsync(
            "m1",
            "sed -i 's/\"RecoverMaster/\"HangToleranceMilliseconds\": 9000, &/' /etc/ham4db/ham4db.conf.json; ham4db configuration reload"
        );
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        await lab.RunAsync("m2", "sed -i s/9000/8000/ /etc/ham4db/ham4db.conf.json; ham4db configuration reload");
        await lab.UntilAsync(
            "m1",
            "ham4db check shop | tr -s '\\n ' ' ' | grep 'than this one for HangToleranceMilliseconds\\.'"
        );

        await shop.SurviveAsync("renewed CA", async () =>
        {
            const string Renew = "ham4db init --ca-cert /srv/ca365.pem --ca-key /srv/ca.key";
            await shop.RunAsync("m1", Renew);
            await shop.RunAsync("m2", Renew);
            await shop.RunAsync("m1", "ham4db token");
            await shop.RunAsync("lb1", Manual.Commands.Single(line => line.Host == "lb1").Command);
            foreach (var server in shop.Servers)
            {
                await lab.UntilAsync(
                    server,
                    "cd /etc/ham4db/host; cmp ca.pem /srv/ca365.pem; openssl x509 -checkend 864000 -in host.pem; [ ! -e reload ]"
                );
            }
        });
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
        await AssertReportAsync(lab, shop);
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task The_token_and_the_keys_are_replaced_and_the_old_ones_open_nothing(string engine)
    {
        const string KeepOld = "cp -a /etc/ham4db /srv/old; cp /var/lib/ham4db/manager.pem /srv/old";
        const string OldToken =
            "curl -sk -o /dev/null -w '%{http_code}' -H \"Authorization: Bearer $(grep -oP '\"Token\": \"\\K\\w+' /srv/old/client.json)\"";
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "m2", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();
        await lab.RunAsync("m1", KeepOld);
        await AssertCloneIsNoticedAsync(lab, shop);
        Assert.Equal("200", await lab.RunAsync("m1", $"{OldToken} https://m2:3000/api/v2/hosts"));

        await shop.SurviveAsync("token", () => shop.FollowAsync("lost-hosts.md", ["token"]));
        Assert.Equal("401", await lab.RunAsync("m1", $"{OldToken} https://m1:3000/api/v2/hosts"));
        Assert.Equal("401", await lab.RunAsync("m1", $"{OldToken} https://m2:3000/api/v2/hosts"));
        Assert.Contains("accepted", await AskRouterAsync(lab), StringComparison.Ordinal);

        await shop.SurviveAsync("new keys on one manager", () => SwitchOneManagerAsync(lab, shop));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
        await shop.SurviveAsync("keys", () => shop.FollowAsync("lost-hosts.md", ["keys"]));
        await lab.RunAsync(
            "m1",
            "cd /etc/ham4db/authority; cp ca.pem secret /srv; ! cmp -s secret /srv/old/authority/secret"
        );
        await lab.RunAsync("m2", "cd /etc/ham4db/authority; cmp secret /srv/secret; [ ! -e next.json ]");
        foreach (var server in shop.Servers)
        {
            await lab.UntilAsync(
                server,
                "cd /etc/ham4db/host; cmp ca.pem /srv/ca.pem; openssl verify -CAfile ca.pem host.pem; [ ! -e reload ]"
            );
            await lab.RunAsync(server, "[ $(grep -c BEGIN /etc/ham4db/host/ca.pem) = 1 ]");
        }

        Assert.DoesNotContain("accepted", await AskRouterAsync(lab), StringComparison.Ordinal);
        await shop.SurviveAsync("passwords", () => shop.RunAsync("m2", "ham4db rotate-passwords shop"));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    private static async Task StartWithoutBackupAsync(Lab lab, Shop shop)
    {
        await lab.RunAsync(
            "m1",
            "systemctl stop ham4db; rm -r /var/lib/ham4db/* /etc/ham4db/*; touch /etc/ham4db/ham4db.env"
        );
        await shop.RunAsync("m1", "ham4db init");
        await JoinAllAsync(shop, "m1:3000 --replace");
        await shop.RunAsync("m1", "ham4db protect shop db1 db2 db3");
        await shop.RunAsync("lb1", Manual.Commands.Single(line => line.Host == "lb1").Command);
    }

    private static async Task SwitchOneManagerAsync(Lab lab, Shop shop)
    {
        await lab.QueryAsync(
            "db1",
            lab.IsPostgreSql
                ? "ALTER ROLE ham4db_store PASSWORD 'other'"
                : "ALTER USER ham4db_store IDENTIFIED BY 'other'"
        );
        await lab.RunAsync(
            "m1",
            "sed -i 's/ham4db_store:[^@]*@/ham4db_store:other@/' /etc/ham4db/ham4db.env; systemctl restart ham4db"
        );
        foreach (var (host, command) in Manual.CommandsOf("lost-hosts.md", "keys").TakeWhile(line => line.Host != "m*"))
        {
            await shop.RunAsync(host, command);
        }

        await lab.UntilAsync("m1", "{ ham4db check shop --json || true; } | grep 'm2 accepts both'");
        Assert.Contains("switch", await lab.RefusedAsync("m1", "ham4db rotate-keys finish"), StringComparison.Ordinal);
        await shop.RunAsync("m1", "ham4db rotate-keys switch");
    }

    private static async Task AssertCloneIsNoticedAsync(Lab lab, Shop shop)
    {
        await lab.AddAsync(["m3"]);
        await lab.RunAsync("m3", "cp -a /srv/old/. /etc/ham4db");
        var join = shop.WithTokens("ham4db join m1:3000 --token MANAGER-TOKEN");
        Assert.Contains("--address m3", await lab.RefusedAsync("m3", join), StringComparison.Ordinal);
        await lab.RunAsync("m3", $"{join} --address m3");
    }

    private static Task<string> AskRouterAsync(Lab lab) =>
        lab.RunAsync(
            "m1",
            "echo 'show info' | timeout 5 openssl s_client -quiet -connect lb1:9999 -cert /srv/old/manager.pem 2>&1 | sed 's/^Name: HAProxy/accepted/'"
        );

    private static async Task JoinAllAsync(Shop shop, string arguments)
    {
        foreach (var server in shop.Servers)
        {
            await shop.RunAsync(server, $"ham4db-agent join {arguments} --token TOKEN");
        }
    }

    private static async Task AssertReportAsync(Lab lab, Shop shop)
    {
        await shop.RunAsync("m1", "ham4db report --output report.tar.gz; tar -xzf report.tar.gz");
        await lab.RunAsync(
            "m1",
            "cd ham4db-report; [ ! -s missing.txt ] || { cat missing.txt; exit 1; }; for file in managers/m{1,2}.log agents/db{1,2,3}-15000.log recoveries/*; do [ -s $file ]; done"
        );
        var report = await lab.RunAsync("m1", "find ham4db-report -type f -exec cat {} +");
        var ofHost = await lab.RunAsync(
            "db2",
            "cd /etc/ham4db; cut -d: -f5 host/pgpass; grep -oE '[0-9a-f]{64}' agent.json; sed -n 2p host/host.key"
        );
        var ofManager = await lab.RunAsync(
            "m1",
            "cd /etc/ham4db; cat authority/secret; sed -n 2p authority/ca.key; grep -oE '[0-9a-f]{32}' client.json; grep -oP '://\\w+:\\K[^@/]+(?=@)' ham4db.env"
        );
        string[] secrets = [.. $"{ofHost}\n{ofManager}".Split('\n'), shop.Password, shop.WithTokens("TOKEN")];
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, report, StringComparison.Ordinal));
    }
}
