namespace Ham4Db.Production.Tests;

/// <summary>The setup commands beyond the manual's first example.</summary>
public sealed class SetupTests(Supplies supplies)
{
    private const string Join = "ham4db-agent join m1:3000 --token TOKEN";
    private const string Create = "ham4db create shop db1 db2 db3 --database shop";
    private const string Files = "find /etc -type f ! -name reload -exec md5sum {} + | sort | md5sum";

    private static readonly string[] Smallest = ["m1", "db1", "db2", "db3"];
    private static readonly string[] Servers = ["10.0.0.11", "10.0.0.12", "10.0.0.13"];

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_wrong_token_a_wrong_host_and_a_closed_port_are_named_and_change_nothing(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync([.. Smallest, "m2", "lb1"]);
        await shop.RunAsync("m2", "ham4db init");
        var foreign = shop.WithTokens(Join);
        await shop.RunAsync("m1", "ham4db init");

        await AssertRefusedAsync("db1", foreign, "another CA");
        await AssertRefusedAsync(
            "db1",
            shop.WithTokens(Join).Replace("host.", "host.1", StringComparison.Ordinal),
            "not valid"
        );
        await AssertRefusedAsync(
            "db1",
            Join.Replace("m1", "m9", StringComparison.Ordinal),
            "cannot resolve the name m9"
        );
        await AssertRefusedAsync(
            "db1",
            Join.Replace("3000", "3001", StringComparison.Ordinal),
            "Port 3001 of m1 does not respond"
        );
        await AssertRefusedAsync("db1", $"{Join} --address m1", "is a manager");
        await shop.RunAsync("db1", Join);
        await shop.RunAsync("db2", Join);
        await AssertRefusedAsync("m1", Create, "db3 has not joined");
        await shop.RunAsync("db3", Join);

        // The agent's first contact with the manager completes its files, and ends with the removal of this one.
        await lab.UntilAsync("db1", "[ ! -e /etc/ham4db/host/reload ]");
        foreach (var port in new[] { lab.Port, 15000, 15001 })
        {
            await lab.RunAsync("db3", $"nft insert rule inet filter input tcp dport {port} drop");
            await AssertRefusedAsync("m1", Create, $"port {port}", unchanged: "db1");
            await lab.RunAsync("db3", "systemctl reload nftables");
        }

        await lab.RunAsync(
            "db3",
            lab.IsPostgreSql ? "cd /; runuser -u postgres createdb shop" : "mariadb -e 'CREATE DATABASE shop'"
        );
        await lab.QueryAsync("db3", "CREATE TABLE kept (id INT PRIMARY KEY); INSERT INTO kept VALUES (7);");
        await lab.QueryAsync(
            "db3",
            lab.IsPostgreSql ? "ALTER SYSTEM SET max_connections = 300" : "SET GLOBAL max_connections = 300"
        );
        await lab.RunAsync(
            "db3",
            lab.IsPostgreSql
                ? "echo 'host all own all md5' >>/etc/postgresql/17/main/pg_hba.conf"
                : "printf '[mysqld]\\nmax_connections = 300\\n' >/etc/mysql/conf.d/own.cnf"
        );
        await AssertRefusedAsync("m1", Create, "db3 holds data", unchanged: "db1");
        await shop.RunAsync("m1", "ham4db create shop db3 db1 db2");
        Assert.Equal("7", await lab.QueryAsync("db1", "SELECT id FROM kept"));
        Assert.Equal(
            "300",
            await lab.QueryAsync("db1", lab.IsPostgreSql ? "SHOW max_connections" : "SELECT @@max_connections")
        );
        await lab.RunAsync(
            "db1",
            lab.IsPostgreSql ? "tail -n 1 /etc/postgresql/17/main/pg_hba.conf | grep -x 'host all own all md5'" : ":"
        );

        await AssertRefusedAsync("db2", $"{Join} --address db1 --replace", "Another host has joined as db1");
        await AssertCredentialsAreOwnAsync(lab);
        await lab.RunAsync("lb1", "nft insert rule inet filter input tcp dport 9999 drop");
        var before = await lab.RunAsync("lb1", "cat /etc/haproxy/haproxy.cfg");
        Assert.Contains(
            "port 9999",
            await lab.RefusedAsync("lb1", shop.WithTokens(Manual.Commands.Single(line => line.Host == "lb1").Command)),
            StringComparison.Ordinal
        );
        Assert.Equal(before, await lab.RunAsync("lb1", "cat /etc/haproxy/haproxy.cfg"));

        async Task AssertRefusedAsync(string host, string command, string cause, string? unchanged = null)
        {
            var files = await lab.RunAsync(unchanged ?? host, Files);
            Assert.Contains(cause, await lab.RefusedAsync(host, shop.WithTokens(command)), StringComparison.Ordinal);
            Assert.Equal(files, await lab.RunAsync(unchanged ?? host, Files));
        }
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task Every_command_survives_being_killed_and_repeated(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync([.. Smallest, "m2", "lb1"]);
        foreach (var (host, command) in Manual.Commands.Where(line => lab.Hosts.Contains(line.Host)).SkipLast(1))
        {
            // A creation continues in the manager, so that is killed too.
            var killsManager = command == Create ? "systemctl kill --signal=KILL ham4db; sleep 6" : ":";
            var delays = command == Create ? "3 4 5" : "0.2 0.4 0.6 1 2 4";
            await lab.RunAsync(
                host,
                $"for delay in {delays}; do timeout --signal=KILL $delay {shop.WithTokens(command)} || true; {killsManager}; done"
            );
            await lab.UntilAsync("m1", command == Create ? "ham4db hosts" : "true");
            await shop.RunAsync(host, command);
            Assert.Contains("already", await shop.RunAsync(host, command), StringComparison.Ordinal);
        }

        await shop.StartWritingAsync();
        await shop.SurviveAsync("interrupted rotation", async () =>
        {
            await lab.RunAsync(
                "m1",
                "timeout --signal=KILL 3 ham4db rotate-passwords shop || systemctl kill --signal=KILL ham4db"
            );
            await shop.RunAsync("m2", "ham4db rotate-passwords shop");
        });
    }

    [Theory, LongData("mariadb"), LongData("postgresql"), LongData("mysql")]
    public async Task A_careless_chain_is_protected_under_writes(string engine)
    {
        await (engine == "mysql" ? supplies.AddMySqlAsync() : Task.CompletedTask);
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { Password = ByHand.Password };
        await lab.AddAsync(Smallest);
        await ByHand.ChainAsync(lab);
        await shop.StartWritingAsync(Servers);
        await JoinAsync(shop);

        await shop.SurviveAsync("protect", () => shop.RunAsync("m1", "ham4db protect shop db1 db2 db3"));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [Theory, LongData("mariadb"), LongData("postgresql"), LongData("mysql")]
    public async Task An_asynchronous_cluster_is_protected_under_writes(string engine)
    {
        await (engine == "mysql" ? supplies.AddMySqlAsync() : Task.CompletedTask);
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { Password = ByHand.Password };
        await lab.AddAsync(Smallest);
        await ByHand.ReplicateAsync(lab);
        await lab.QueryAsync(
            "db1",
            lab.IsPostgreSql
                ? "CREATE ROLE reports LOGIN SUPERUSER"
                : "CREATE USER reports; GRANT ALL ON *.* TO reports"
        );
        await shop.StartWritingAsync(Servers);
        await JoinAsync(shop);
        await lab.RunAsync("db3", ByHand.ChangeSource(lab, "10.0.0.11"));
        var refusal = await lab.RefusedAsync("m1", "ham4db protect shop db1 db2 db3 --dry-run");
        Assert.True(refusal.Contains("'reports'", StringComparison.Ordinal), refusal);
        await lab.QueryAsync("db1", "DROP USER reports");

        await shop.SurviveAsync("protect", () => shop.RunAsync("m1", "ham4db protect shop db1 db2 db3"));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));

        if (lab.IsPostgreSql)
        {
            const string Slots = "SELECT slot_name FROM pg_replication_slots";
            var primary = await shop.FindPrimaryAsync();
            var removed = primary == "db3" ? "db2" : "db3";
            Assert.Contains($"own_{removed}", await lab.QueryAsync(primary, Slots), StringComparison.Ordinal);
            await shop.RunAsync("m1", $"ham4db hosts remove {removed}");
            Assert.DoesNotContain($"own_{removed}", await lab.QueryAsync(primary, Slots), StringComparison.Ordinal);
        }
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_lost_store_is_replaced_without_changing_what_applications_use(string engine)
    {
        const string Router = "ham4db router add shop --haproxy --manager m1:3000 --token TOKEN";
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync([.. Smallest, "lb1"]);
        await JoinAsync(shop);
        await shop.RunAsync("m1", Create);
        await shop.RunAsync("lb1", Router);
        await shop.StartWritingAsync();

        await shop.SurviveAsync("lost store", async () =>
        {
            await lab.RunAsync("m1", "systemctl stop ham4db; rm -r /var/lib/ham4db/*");
            await JoinAsync(shop);
            await shop.RunAsync("m1", "ham4db protect shop db1 db2 db3");
            await shop.RunAsync("lb1", Router);
        });
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task The_host_of_a_failed_primary_is_replaced(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync([.. Smallest, "db4"]);
        await JoinAsync(shop);
        await shop.RunAsync("m1", Create);
        await shop.StartWritingAsync([.. Servers, "db4"]);
        var failed = await shop.FindPrimaryAsync();

        await shop.SurviveAsync("replacement", async () =>
        {
            await lab.ControlAsync("off", failed);
            await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
            await shop.RunAsync("db4", "ham4db-agent join m1:3000 --token TOKEN");
            await shop.RunAsync("m1", "ham4db replica add db4 --cluster shop");
            await shop.RunAsync("m1", $"ham4db hosts remove {failed}");
            shop.Servers.Remove(failed);
            shop.Servers.Add("db4");
        });

        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [LongFact]
    public async Task A_manager_joins_while_a_database_host_is_down()
    {
        await using var lab = new Lab(supplies, "mariadb");
        using var shop = new Shop(lab);
        await lab.AddAsync([.. Smallest, "m2"]);
        await JoinAsync(shop);
        await shop.RunAsync("m1", Create);
        await shop.RunAsync("m1", "ham4db storage share shop");
        await shop.StartWritingAsync(Servers);

        await shop.SurviveAsync("join", async () =>
        {
            await lab.ControlAsync("off", "db3");
            await lab.UntilAsync("m1", "{ ham4db status || true; } | grep 'cannot be reached: db3'");
            await shop.RunAsync("m2", "ham4db join m1:3000 --token MANAGER-TOKEN");
            await lab.ControlAsync("on", "db3");
        });

        await lab.UntilAsync("db3", "grep -rq m2:3000 /etc/ham4db");
    }

    [LongFact]
    public async Task A_server_that_must_not_acknowledge_does_not_start_to_with_a_restart()
    {
        const string Placed = "grep -rq 'rpl_semi_sync_slave_enabled = OFF' /etc/mysql";
        await using var lab = new Lab(supplies, "mariadb");
        using var shop = new Shop(lab);
        await lab.AddAsync(Smallest);
        await JoinAsync(shop);
        await shop.RunAsync("m1", Create);

        await shop.RunAsync("m1", "ham4db place db3 --acknowledge never");
        await lab.UntilAsync("db3", Placed);
        await lab.RunAsync("m1", "systemctl stop ham4db");
        await lab.RunAsync("db3", "systemctl restart mariadb");

        Assert.Equal("0", await lab.QueryAsync("db3", "SELECT @@rpl_semi_sync_slave_enabled"));
        await lab.RunAsync("m1", "systemctl start ham4db");
        await lab.UntilAsync("m1", "ham4db place db3 --acknowledge allow");
        await lab.UntilAsync("db3", $"if {Placed}; then exit 1; fi");
    }

    [LongFact]
    public async Task MySQL_is_created_with_the_operators_own_CA()
    {
        await supplies.AddMySqlAsync();
        await using var lab = new Lab(supplies, "mysql");
        using var shop = new Shop(lab);
        await lab.AddAsync(Smallest);
        await lab.RunAsync(
            "m1",
            "openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=Example -days 365 -keyout own.key -out own.pem 2>/dev/null"
        );
        await JoinAsync(shop, "--ca-cert own.pem --ca-key own.key");
        await shop.RunAsync("m1", Create);
        await shop.StartWritingAsync(Servers);

        Assert.Equal(
            "issuer=CN=Example",
            await lab.RunAsync("db2", "openssl x509 -noout -issuer -in /etc/ham4db/host/host.pem")
        );
        await shop.SurviveAsync("password rotation", () => shop.RunAsync("m1", "ham4db rotate-passwords shop"));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task The_released_packages_are_upgraded_under_writes_and_their_cluster_is_protected(string engine)
    {
        await supplies.AddReleasedAsync(Supplies.ManualRelease);
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { Password = ByHand.Password };
        await lab.AddAsync(Smallest, $"/mnt/{Supplies.ManualRelease}");
        await ByHand.ReplicateAsync(lab);
        await ByHand.ManageAsync(lab);
        await shop.StartWritingAsync(Servers);
        await lab.UntilAsync("m1", $"{ByHand.Cli("status")} | grep '1 cluster, 3 instances'");
        await lab.RunAsync("m1", ByHand.Cli($"alias db1:{lab.Port} shop"));

        foreach (var host in Smallest)
        {
            await lab.InstallAsync(host);
            await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
        }

        await lab.UntilAsync("m1", $"[ $({ByHand.Cli("check shop")} | grep -c 'can call the agent') = 3 ]");
        var advice = await lab.RefusedAsync("m1", "ham4db init");
        var token = advice
            .Split('\n')
            .Single(line => line.Contains("in AccessTokens", StringComparison.Ordinal))
            .Split(':', 2)[1];
        await lab.RunAsync(
            "m1",
            $"""sed -i 's|"AccessTokens": .|"AuthorityFolder": "/etc/ham4db/authority", & {token},|; s|"AccessRoles": .|& "token:admin": "admin",|' /etc/ham4db/ham4db.conf.json"""
        );
        await shop.SurviveAsync("protect", async () =>
        {
            await JoinAsync(shop, joinOptions: "--replace");
            await shop.RunAsync("m1", "ham4db protect shop");
        });
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_cluster_of_the_latest_release_is_upgraded_under_writes(string engine)
    {
        await supplies.AddReleasedAsync(Supplies.LatestRelease);
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync([.. Smallest, "lb1"], $"/mnt/{Supplies.LatestRelease}");
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();

        // Only elections protect a cluster, and they need the upgraded agents.
        const string Lack = "shop: no-elections";
        await shop.SurviveAsync("upgrade of the manager", () => lab.InstallAsync("m1"), Lack);
        Assert.Contains(
            "too old",
            await lab.RefusedAsync("m1", "ham4db set shop max_connections=400"),
            StringComparison.Ordinal
        );
        foreach (var host in lab.Hosts.Except(["m1"]))
        {
            await shop.SurviveAsync($"upgrade of {host}", () => lab.InstallAsync(host), $"{Lack}|Protected: 1 of 1");
        }

        await shop.SurviveAsync("upgrade steps", async () =>
        {
            foreach (var host in shop.Servers)
            {
                await shop.RunAsync(host, "ham4db-agent refresh");
            }

            await shop.RunAsync("m1", "ham4db protect shop");
            await shop.RunAsync("lb1", Manual.Commands.Single(line => line.Host == "lb1").Command);
        });
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    // db2 uses everything that it has on the primary, db3.
    private static async Task AssertCredentialsAreOwnAsync(Lab lab)
    {
        const string Curl = """
            cd /etc/ham4db/host
            token=$(grep -o 'db2/[0-9a-f]*' ../agent.json)
            curl --silent --show-error --cacert ca.pem --cert host.pem --key host.key -H "Authorization: Bearer $token"
            """;
        var report =
            $$"""{"engine":"{{(lab.IsPostgreSql ? "postgresql" : "mysql")}}","address":"db3","port":{{lab.Port}},"agentPort":15000,"nodeName":"db3","intervalSeconds":5}""";
        Assert.Contains(
            "good only for the server db2",
            await lab.RunAsync("db2", $"{Curl} --json '{report}' https://m1:3000/api/v2/agents"),
            StringComparison.Ordinal
        );
        Assert.Matches(
            "grpc-status: (7|16)",
            await lab.RunAsync(
                "db2",
                $"head -c 5 /dev/zero >/tmp/empty; {Curl} --include -H 'Content-Type: application/grpc' --data-binary @/tmp/empty https://db3:15000/ham4db.agent.v2.InstanceAgent/OfferBackup"
            )
        );
    }

    private static async Task JoinAsync(Shop shop, string initOptions = "", string joinOptions = "")
    {
        await shop.RunAsync("m1", $"ham4db init {initOptions}");
        foreach (var server in shop.Servers)
        {
            await shop.RunAsync(server, $"{Join} {joinOptions}");
        }
    }
}
