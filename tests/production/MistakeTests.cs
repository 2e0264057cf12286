using System.Diagnostics;

namespace Ham4Db.Production.Tests;

/// <summary>What a DBA does to a protected cluster without thinking of Ham4Db, under writes.</summary>
public sealed class MistakeTests(Supplies supplies)
{
    private const string SynchronizedSlots =
        "SELECT slot_name FROM pg_replication_slots WHERE synced AND NOT temporary";
    private const string StandbysSlots = "SELECT slot_name FROM pg_replication_slots WHERE slot_name ~ '^db'";
    private const string Receiver = """
        cat >/root/receiver.py <<'END'
        import http.server, json
        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                event = json.loads(self.rfile.read(int(self.headers['Content-Length'])))
                print(event['type'], file=open('/root/events', 'a'))
                self.send_response(204)
                self.end_headers()
        http.server.HTTPServer(('127.0.0.1', 8080), Receiver).serve_forever()
        END
        systemd-run --quiet python3 /root/receiver.py
        sed -i '0,/^{/s||{ "Webhooks": [{ "Name": "own", "Url": "http://127.0.0.1:8080/", "Events": ["protection-lost"] }],|' /etc/ham4db/ham4db.conf.json
        ham4db configuration reload
        """;

    [LongFact]
    public async Task MariaDB_heals_after_accounts_on_every_host_and_after_a_full_dump()
    {
        await using var lab = new Lab(supplies, "mariadb");
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", "db4", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        await shop.SurviveAsync("CREATE USER on every host", async () =>
        {
            foreach (var server in new[] { "db3", "db2", "db1" })
            {
                await lab.QueryAsync(server, "CREATE USER reports IDENTIFIED BY 'secret'");
            }

            await RepairAsync(lab, shop);
        });

        // The dump comes from the server that the application has used so far, so it has that account.
        await lab.RunAsync(
            "db4",
            $"mariadb -e \"CREATE DATABASE shop; CREATE USER shop IDENTIFIED BY '{shop.Password}'; GRANT ALL ON shop.* TO shop\""
        );
        await lab.RunAsync("db4", "mariadb-dump --all-databases --flush-privileges | gzip >/root/all.gz");
        await shop.SurviveAsync("full dump", async () =>
        {
            var run = $"{lab.Command[0]} {lab.Command[1]} run";
            var load = await ProgramRun.OfAsync(
                "bash",
                ["-ec", $"{run} db4 'cat all.gz' | {run} db1 'gunzip | mariadb'"]
            );
            Assert.True(load.Code == 0, load.Errors);
            await lab.UntilAsync("db1", "mariadb -NBe 'SELECT User FROM mysql.user' | grep ham4db_manager_a");
            await lab.UntilAsync("m1", "ham4db repair shop --confirm; ham4db status | grep 'all healthy'");

            // A replica without these could not lead the next term.
            foreach (var server in shop.Servers)
            {
                await lab.UntilAsync(
                    server,
                    "mariadb -NBe 'SHOW GRANTS FOR ham4db_agent_a@localhost' | grep 'GRANT OPTION'"
                );
            }
        });
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [LongFact]
    public async Task PostgreSQL_heals_after_a_changed_password_and_a_new_address_and_lost_protection_is_announced()
    {
        await using var lab = new Lab(supplies, "postgresql");
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        await shop.SurviveAsync("changed password", async () =>
        {
            await lab.QueryAsync("db1", "ALTER ROLE ham4db_manager_a PASSWORD 'own'");
            await lab.QueryAsync(
                "db1",
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'ham4db_manager_a'"
            );
            await lab.UntilAsync("m1", "journalctl -u ham4db | grep 'its agent has restored them'");
        });
        await shop.SurviveAsync("new address", () => ChangeAddressAsync(lab, shop));
        await shop.SurviveAsync("lost protection", async () =>
        {
            await lab.RunAsync("m1", Receiver);
            await lab.RunAsync("db3", "systemctl stop ham4db-agent");
            await lab.UntilAsync("m1", "grep protection-lost /root/events");
            await lab.RunAsync("db3", "systemctl start ham4db-agent");
            await lab.UntilAsync("m1", "grep protection-restored /root/events");
        });
        Assert.Equal(
            "io.ham4db.protection-lost\nio.ham4db.protection-restored",
            await lab.RunAsync("m1", "cat /root/events")
        );
    }

    [LongFact]
    public async Task PostgreSQL_survives_a_forgotten_tablespace_a_reset_and_hardening_and_keeps_a_failover_slot()
    {
        await using var lab = new Lab(supplies, "postgresql");
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        await shop.SurviveAsync("tablespace", () => ForgetTablespaceAsync(lab, shop));
        await shop.SurviveAsync("RESET ALL", () => ResetSettingsAsync(lab));
        await lab.QueryAsync("db1", "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC");
        await shop.SurviveAsync("slots", () => SynchronizeSlotsAsync(lab, shop));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));

        await UntilSynchronizedAsync(lab, shop);
        foreach (var standby in shop.Servers.Except([await shop.FindPrimaryAsync()]))
        {
            Assert.Empty(await lab.QueryAsync(standby, StandbysSlots));
        }
    }

    private static async Task ForgetTablespaceAsync(Lab lab, Shop shop)
    {
        const string Create = "install -d -o postgres -m700 /opt/fast";
        await lab.RunAsync("db1", Create);
        await lab.RunAsync("db2", Create);
        await lab.QueryAsync("db1", "CREATE TABLESPACE fast LOCATION '/opt/fast'");
        await lab.UntilAsync("m1", "{ ham4db status shop || true; } | tr -s '\\n ' ' ' | grep 'ham4db start db3:5432'");
        var refusal = await lab.RefusedAsync("m1", "ham4db start db3:5432");
        Assert.Contains("/opt/fast", refusal, StringComparison.Ordinal);
        await lab.RunAsync("db3", Create);
        await shop.RunAsync("m1", "ham4db start db3:5432");
    }

    // The agent keeps its settings in a file of its own.
    private static async Task ResetSettingsAsync(Lab lab)
    {
        var standbys = await lab.ShowAsync("db1", "synchronous_standby_names");
        Assert.NotEmpty(standbys);
        await lab.QueryAsync("db1", "ALTER SYSTEM RESET ALL; SELECT pg_reload_conf()");
        await lab.QueryAsync(
            "db1",
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'ham4db_manager_a'"
        );
        Assert.Equal(standbys, await lab.ShowAsync("db1", "synchronous_standby_names"));
    }

    private static async Task SynchronizeSlotsAsync(Lab lab, Shop shop)
    {
        await shop.FollowAsync("maintenance.md", ["slots"]);
        await lab.QueryAsync(
            await shop.FindPrimaryAsync(),
            "SELECT pg_create_logical_replication_slot('reports', 'test_decoding', failover => true)"
        );
        await UntilSynchronizedAsync(lab, shop);
    }

    // PostgreSQL completes a synchronization only after the subscriber has advanced.
    private static async Task UntilSynchronizedAsync(Lab lab, Shop shop)
    {
        var primary = await shop.FindPrimaryAsync();
        var waited = Stopwatch.StartNew();
        foreach (var standby in shop.Servers.Except([primary]))
        {
            while (await lab.QueryAsync(standby, SynchronizedSlots) != "reports")
            {
                Assert.True(waited.Elapsed < TimeSpan.FromMinutes(2), $"{standby} has not synchronized the slot.");
                await lab.QueryAsync(primary, "SELECT pg_replication_slot_advance('reports', pg_current_wal_lsn())");
                await Task.Delay(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
            }
        }
    }

    private static async Task RepairAsync(Lab lab, Shop shop)
    {
        await lab.UntilAsync("m1", "{ ham4db status || true; } | grep 'ham4db repair'");
        await lab.UntilAsync("m1", "[ $(ham4db repair shop 2>&1 | grep -c 'has stopped') = 2 ]");
        await shop.RunAsync("m1", "ham4db repair shop --confirm");
    }

    // HAProxy is not reloaded.
    private static async Task ChangeAddressAsync(Lab lab, Shop shop)
    {
        await lab.RunAsync("db2", "ip address delete 10.0.0.12/24 dev eth0; ip address add 10.0.0.19/24 dev eth0");
        await Task.WhenAll(
            lab.Hosts.Select(host => lab.RunAsync(host, "sed -i 's/^10.0.0.12 /10.0.0.19 /' /etc/hosts"))
        );
        await lab.UntilAsync(
            "m1",
            $"ham4db switchover shop --to db2:{lab.Port} || ham4db topology shop | grep '^db2.* primary'"
        );
        Assert.Equal("db2", await shop.FindPrimaryAsync());
    }
}
