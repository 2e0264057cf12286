using System.Text.Json.Nodes;
using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Manual;

/// <summary>Follows the manual setup and the MySQL page on real servers, with the blocks that those pages show.</summary>
public sealed class ManualTests
{
    private const string Long = "Set HAM4DB_ALL_TESTS=1 to run it.";

    private readonly ManualPage _setup = new("manual-setup.md");
    private readonly ManualPage _mysql = new("mysql.md");

    public static bool RunsAll => Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [LongFact]
    public async Task The_setup_prints_what_it_shows()
    {
        await using var topology = await StartServersAsync(ServerFlavor.MariaDb, "# MariaDB");
        await using var host = new ManagerHost(topology.Servers);
        await ReplicateAsync(topology, host, "-- MariaDB 10.5", "CHANGE MASTER");
        await topology.Primary.ExecuteAsync(_mysql.Block("SET GLOBAL rpl_semi"), Cancellation);
        await topology.Primary.ExecuteAsync(_setup.Block("CREATE DATABASE"), Cancellation);
        await topology.Primary.ExecuteAsync(_setup.Block("CREATE USER ham4db_agent"), Cancellation);
        await StartManagerAsync(host);
        await FollowAsync(host, "ham4db alias");
        await FollowAsync(host, "ham4db check");

        await StartHAProxyAsync(topology, host);
        var order = _setup.Block("order()");
        await host.ExpectAsync(order, _setup.After(order));
        host.Profile.Add(host.Localize(order[..order.LastIndexOf('\n')]));

        var switchover = _setup.Block("ham4db switchover");
        await host.RunAsync(switchover.Split('\n')[0] + " --dry-run");
        await host.ExpectAsync(switchover, _setup.After(switchover));
        await host.UntilAsync("ham4db check shop", "shop: pass … db1:3306 would be promoted. …");

        // A reader is slower than the new primary's first probe. Before that probe, a loss cannot be ruled out.
        await host.UntilAsync(
            "curl -s $HAM4DB_API/api/instance/$(tr : / <<< db2:3306) | jq .SemiSyncMasterStatus",
            "true"
        );

        topology.Servers[1].Kill();
        await UntilRoutedAsync(host, "db1");
        await FollowAsync(host, "order\n    ham4db status");

        await topology.Servers[1].RestartAsync(cancellationToken: Cancellation);
        await host.UntilAsync("ham4db topology shop", "… db2:3306 replica ro lag 0 s …");
        await FollowAsync(host, "ham4db ack");
        await RebuildWithAgentsAsync(topology, host);

        // The blocks that install packages need root. Any other block needs a step above.
        Assert.Equal(
            ["apt install", "apt install"],
            _setup.Unread.Select(block => string.Join(' ', block.Split(' ').Take(2)))
        );
    }

    [Fact(SkipUnless = nameof(RunsAll), Skip = Long)]
    public async Task The_MySQL_page_prepares_a_cluster_that_fails_over()
    {
        await using var topology = await StartServersAsync(ServerFlavor.MySql, "# MySQL");
        await using var host = new ManagerHost(topology.Servers);
        await ReplicateAsync(topology, host, "-- MySQL 8.0", "CHANGE REPLICATION");
        var semiSync = _mysql.Block("SET GLOBAL rpl_semi").Split("-- MySQL:")[1];
        await topology.Primary.ExecuteAsync($"SET GLOBAL {semiSync} = ON", Cancellation);
        await StartManagerAsync(host);
        await FailOverAsync(host, topology.Primary.Kill);
    }

    private static async Task FailOverAsync(ManagerHost host, Action killPrimary)
    {
        await host.RunAsync("ham4db alias db1:3306 shop");
        await host.UntilAsync("ham4db check shop", "… pass Automatic failover is enabled. … would be promoted. …");
        killPrimary();
        await host.UntilAsync("ham4db status", "… db1:3306 -> …, succeeded…");
    }

    private static Task UntilRoutedAsync(ManagerHost host, string server) =>
        host.UntilAsync("mariadb -h 10.0.0.8 -P 5000 -u app -papp-password -NB -e 'SELECT @@report_host'", server);

    private Task FollowAsync(ManagerHost host, string command) =>
        host.UntilAsync(_setup.Block(command), _setup.After(command));

    private Task<Topology> StartServersAsync(ServerFlavor flavor, string settings) =>
        Topology.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = TopologyLayout.ThreeNodes,
                ManualConfiguration = _mysql.Block(settings),
            },
            Cancellation
        );

    private async Task ReplicateAsync(Topology topology, ManagerHost host, string grants, string replication)
    {
        // A fresh server lacks the sandbox's accounts.
        var readOnly = topology.Options.Flavor == ServerFlavor.MariaDb ? "read_only" : "super_read_only";
        foreach (var server in topology.Servers)
        {
            Assert.Equal(1, await server.QueryAsync<int>($"SELECT @@{readOnly}", Cancellation));
            await server.ExecuteAsync(
                $"SET GLOBAL read_only = OFF; SET sql_log_bin = 0; DROP USER 'ham4db', 'replication'; SET GLOBAL {readOnly} = ON",
                Cancellation
            );
        }

        await topology.Primary.ExecuteAsync("SET GLOBAL read_only = OFF", Cancellation);
        await topology.Primary.ExecuteAsync(_mysql.Block("CREATE USER"), Cancellation);
        await topology.Primary.ExecuteAsync(_mysql.Block(grants), Cancellation);
        foreach (var replica in topology.Servers.Skip(1))
        {
            await replica.ExecuteAsync(host.Localize(_mysql.Block(replication)), Cancellation);
        }
    }

    private async Task StartManagerAsync(ManagerHost host)
    {
        // The test starts the services itself.
        host.Profile.Add("systemctl() { :; }");
        var environment = _setup.Block("PASSWORD='");
        await File.WriteAllTextAsync(host.Localize("/etc/ham4db/ham4db.env"), environment, Cancellation);
        await host.AddSettingsAsync(_setup.Block("DiscoverySeeds"));
        await host.ExpectAsync(_setup.Block("configuration --check"), "… The configuration has no errors.");
        await host.StartAsync(environment);
    }

    private async Task RebuildWithAgentsAsync(Topology topology, ManagerHost host)
    {
        await host.AddSettingsAsync($"{{{_setup.Block("AccessTokens")}}}");
        var list = _setup.Block("ham4db agents");
        host.Profile.Add(list.Split('\n')[0]);
        await host.StartAsync(_setup.Block("PASSWORD='"));

        await using var first = await StartAgentAsync(topology.Servers[0], host);
        await using var second = await StartAgentAsync(topology.Servers[1], host);
        await using var third = await StartAgentAsync(topology.Servers[2], host);
        await host.UntilAsync(
            list,
            _setup.After(list).Replace("15000", $"{first.AgentPort}", StringComparison.Ordinal)
        );
        await host.UntilAsync(
            "ham4db check shop",
            "shop: pass … can call the agent of db2:3306. … can call the agent of db3:3306. … db1:3306 fences itself …"
        );
        await host.ExpectAsync(_setup.Block("ham4db rebuild"), "… Succeeded …");
        await host.UntilAsync("ham4db topology", "shop (… db2:3306 replica ro lag 0 s …");
        await host.ExpectAsync("ham4db stop-replica db3:3306", "… in cluster shop: …");
        await host.ExpectAsync("ham4db recoveries shop", "… Acknowledged Loss … none found …");
    }

    // The sandbox supplies the paths, ports and service commands.
    private Task<MySqlAgent> StartAgentAsync(DatabaseServer server, ManagerHost host) =>
        MySqlAgent.StartAsync(server, [], settings =>
        {
            var text = _setup.Block("AdvertisedAddress").Replace("db1", server.Host, StringComparison.Ordinal);
            var manual = JsonNode.Parse(host.Localize(text))!.AsObject();
            manual["Server"]!["IntervalSeconds"] = 1;
            foreach (var (name, value) in manual.Where(pair => pair.Key != "Database"))
            {
                settings[name] = value!.DeepClone();
            }
            foreach (
                var (name, value) in manual["Database"]!
                    .AsObject()
                    .Where(pair => pair.Key is not ("DataFolder" or "PasswordFile"))
            )
            {
                settings["Database"]![name] = value!.DeepClone();
            }
        });

    private async Task StartHAProxyAsync(Topology topology, ManagerHost host)
    {
        var root = await ServiceProgram.UnpackAsync("mariadb-server", "mariadb-server", suite: null, Cancellation);
        var libraries = string.Join(':', Directory.GetDirectories($"{root}/usr/lib", "*-linux-gnu*"));
        host.Profile.Add(
            $"mariadb() {{ LD_LIBRARY_PATH='{libraries}' '{root}/usr/bin/mariadb' --no-defaults \"$@\"; }}"
        );
        await host.AddSettingsAsync(host.Router.Settings);
        await host.Router.StartAsync(topology.Servers, progress: null, Cancellation);
        await host.RunAsync(_setup.Block("configuration reload"));
        await UntilRoutedAsync(host, "db1");
    }
}
