using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Manual;

/// <summary>Follows the PostgreSQL page on real servers, with the blocks that it shows.</summary>
public sealed class PostgreSqlRecipeTests : IDisposable
{
    private static readonly PostgreSqlTopologyOptions Servers = new()
    {
        Layout = TopologyLayout.ThreeNodes,
        SeparateAddresses = true,
        ExtraSettings = ["fsync = on"],
    };

    private readonly ManualPage _page = new("postgresql.md");
    private readonly List<Process> _agents = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_recipe_prepares_a_cluster_that_fails_over_and_rejoins()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(Servers, Cancellation);
        await using var host = new ManagerHost(topology.Nodes);
        await ReplicateAsync(topology, host);
        await topology.Primary.ExecuteAsync(
            Rename(new ManualPage("agent.md").Block("GRANT pg_checkpoint")),
            Cancellation
        );

        var setup = new ManualPage("manual-setup.md");
        host.Profile.Add(setup.Block("ham4db agents").Split('\n')[0]);
        await host.AddSettingsAsync(Read("DiscoverySeeds"));
        await host.AddSettingsAsync($"{{{setup.Block("AccessTokens")}}}");
        await host.StartAsync(Read("PASSWORD='"));
        await host.RunAsync("ham4db alias db1:5432 shop");
        foreach (var node in topology.Nodes)
        {
            await StartAgentAsync(topology, node, host);
        }

        await host.UntilAsync("ham4db agents", "… live … live … live …");
        await host.UntilAsync("ham4db check shop", "shop: pass …");
        await ConnectThroughHAProxyAsync(topology, host);

        await host.RunAsync("ham4db switchover shop --to db2:5432");
        await host.ExpectAsync("order", "db2");

        // A primary that fails before the first probe of its new timeline rejoins only with 'ham4db rebuild'.
        await host.UntilAsync(
            """ham4db topology shop --json | grep -oE '"executedGtidSet": ?"([^"]*,)?2:' | wc -l""",
            "3"
        );
        topology.Nodes[1].Kill();
        await host.UntilAsync("ham4db status", "… db2:5432 -> …, succeeded…");
        await host.UntilAsync("order", "db…");
        await host.UntilAsync("ham4db topology shop", "… db2:5432 (db2) replica ro lag 0 s …");
        Assert.StartsWith("apt install", Assert.Single(_page.Unread), StringComparison.Ordinal);
    }

    [LongFact]
    public async Task The_check_explains_missing_seeds_and_a_missing_replication_password()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(Servers, Cancellation);
        await using var host = new ManagerHost(topology.Nodes);
        await ReplicateAsync(topology, host);
        await host.AddSettingsAsync(Read("DiscoverySeeds"));

        // The standbys connect from 127.0.0.1, which is not an allowed host.
        await host.AddSettingsAsync("""{ "DiscoverySeeds": ["postgresql:db1:5432"] }""");
        await host.StartAsync(Read("PASSWORD='"), instances: 1);
        await host.RunAsync("ham4db alias db1:5432 shop");
        await host.UntilAsync(
            "ham4db check shop",
            "… A standby of db1:5432 … is outside DiscoveryAllowedHosts. … DiscoverySeeds …"
        );

        await host.AddSettingsAsync(Read("DiscoverySeeds"));
        await host.AddSettingsAsync("""{ "PostgreSQLReplicationUser": "", "PostgreSQLReplicationPassword": "" }""");
        await host.StartAsync(Read("PASSWORD='"));
        await host.UntilAsync("ham4db check shop", "… no password is configured. … PostgreSQLReplicationPassword …");
    }

    public void Dispose()
    {
        foreach (var agent in _agents)
        {
            agent.Kill(entireProcessTree: true);
            agent.Dispose();
        }
    }

    // The sandbox's superuser already has the name ham4db.
    private static string Rename(string block) => block.Replace("ham4db", "manager", StringComparison.Ordinal);

    private string Read(string text) => Rename(_page.Block(text));

    // Only psql knows \password, which prompts for what a reader would type.
    private string ReadRole(string role, string password) =>
        Rename(
            _page
                .Block($"CREATE ROLE {role}")
                .Replace($@"\password {role}", $"ALTER ROLE {role} PASSWORD '{password}';", StringComparison.Ordinal)
        );

    private string ReadFor(PostgreSqlTopology topology, PostgreSqlNode node, string text) =>
        new StringBuilder(Read(text))
            .Replace("/var/lib/postgresql/15/main", node.DataFolder)
            .Replace("/var/lib/postgresql", node.Folder)
            .Replace("/usr/lib/postgresql/15/bin", topology.BinFolder)
            .Replace("runuser -u postgres -- ", $"PGPASSFILE={node.Folder}/.pgpass {topology.BinFolder}/")
            .Replace("-o postgres", $"-o $(stat -c %u {node.Folder})")
            .Replace("-p 5432", $"-p {topology.Primary.Port}")
            .Replace("10.0.0.0/24", "127.0.0.0/24")
            .Replace("'*'", $"'{node.Host}'")
            .Replace("'db1'", $"'{NameOf(node)}'")
            .ToString();

    private static string NameOf(PostgreSqlNode node) => $"db{node.Name[1..]}";

    private async Task ReplicateAsync(PostgreSqlTopology topology, ManagerHost host)
    {
        // The test starts the servers itself.
        host.Profile.Add("systemctl() { :; }");
        await topology.Primary.ExecuteAsync(ReadRole("ham4db", "secret"), Cancellation);
        await topology.Primary.ExecuteAsync(ReadRole("replication", "replication-password"), Cancellation);
        await topology.Primary.ExecuteAsync("ALTER SYSTEM RESET ALL", Cancellation);
        foreach (var node in topology.Nodes)
        {
            // On Debian, the settings are outside the data directory, so the copy does not replace them.
            var file = Path.Combine(node.DataFolder, "postgresql.conf");
            var settings = await File.ReadAllTextAsync(file, Cancellation);
            await node.StopAsync(Cancellation);
            await host.RunAsync(ReadFor(topology, node, "install -o"));
            if (node != topology.Primary)
            {
                await host.RunAsync(ReadFor(topology, node, "pg_basebackup"));
            }

            await File.WriteAllLinesAsync(file, [settings, ReadFor(topology, node, "listen_addresses")], Cancellation);
            await File.WriteAllLinesAsync(
                Path.Combine(node.DataFolder, "pg_hba.conf"),
                [ReadFor(topology, node, "scram-sha-256"), "host all ham4db 127.0.0.0/24 scram-sha-256"],
                Cancellation
            );
            await node.StartAsync(Cancellation);
        }
    }

    private async Task ConnectThroughHAProxyAsync(PostgreSqlTopology topology, ManagerHost host)
    {
        await topology.Primary.ExecuteAsync(ReadRole("shop", "shop-password"), Cancellation);
        await host.Router.StartAsync(topology.Nodes, progress: null, Cancellation);
        await host.AddSettingsAsync(host.Router.Settings);
        await host.RunAsync("ham4db configuration reload");
        host.Profile.Add($"PATH={topology.BinFolder}:$PATH");
        host.Profile.Add(host.Localize(Read("order()")));
        await host.UntilAsync("order", "db1");
    }

    private async Task StartAgentAsync(PostgreSqlTopology topology, PostgreSqlNode node, ManagerHost host)
    {
        var settings = JsonNode.Parse(host.Localize(ReadFor(topology, node, "AdvertisedAddress")))!;
        settings["NodeName"] = NameOf(node);
        settings["AdvertisedAddress"] = node.Host;
        settings["ListenAddress"] = node.Host;
        settings["Port"] = FreePorts.Choose(inARow: 2);
        settings["StateFolder"] = Path.Combine(node.Folder, "agent");
        settings["Server"]!["IntervalSeconds"] = 1;
        settings["Database"]!["Port"] = node.Port;
        settings["Database"]!["SocketFolder"] = node.SocketFolder;
        settings["Database"]!["LogFile"] = node.LogPath;

        var file = Path.Combine(node.Folder, "agent.json");
        await File.WriteAllTextAsync(file, settings.ToJsonString(), Cancellation);
        _agents.Add(await AgentExecutable.StartWithUsAsync(file, Path.Combine(node.Folder, "agent.log")));
    }
}
