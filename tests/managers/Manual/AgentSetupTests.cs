using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Manual;

/// <summary>Agents that are set up differently from the manual either work or say what is wrong.</summary>
public sealed class AgentSetupTests
{
    [Fact]
    public async Task An_agent_matches_a_server_known_by_another_name_and_mistakes_are_reported()
    {
        var options = new TopologyOptions
        {
            Flavor = ServerFlavor.MariaDb,
            Layout = new TopologyLayout([-1, 0]),
            SemiSync = false,
        };
        await using var topology = await Topology.StartAsync(options, TestContext.Current.CancellationToken);
        await using var host = new ManagerHost(topology.Servers);
        var named = $"localhost:{topology.Primary.Port}";
        await topology.Primary.ExecuteAsync(
            "CREATE USER manager IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO manager",
            TestContext.Current.CancellationToken
        );
        await host.AddSettingsAsync(
            $$"""
            {
              "MySQLTopologyUser": "manager", "MySQLTopologyPassword": "secret", "RecoverMasterClusterFilters": ["*"],
              "DiscoverySeeds": ["{{named}}"], "DiscoveryAllowedHosts": ["localhost", "127.0.0.1"]
            }
            """
        );
        await host.StartAsync("");
        await host.RunAsync($"ham4db alias {named} shop; ham4db names reset");

        await using var primary = await MySqlAgent.StartAsync(topology.Primary, host.Address);
        await using (await MySqlAgent.StartAsync(topology.Servers[1], host.Address))
        {
            await host.UntilAsync("ham4db agents", $"… {named} live within 6.5 s …");
            await host.UntilAsync(
                "ham4db check shop",
                "… would be lost. … enable-semi-sync-master … denied access … AgentToken …"
            );
        }

        var managerLog = $"cat '{host.Router.Folder}/ham4db.log'";
        await using (
            var refused = await MySqlAgent.StartAsync(topology.Servers[1], [host.Address], settings =>
                settings["AdvertisedAddress"] = "127.0.0.2"
            )
        )
        {
            const string Reason = "… outside DiscoveryAllowedHosts. … AdvertisedAddress …";
            await host.UntilAsync($"cat '{refused.LogPath}'", Reason);
            await host.UntilAsync(managerLog, Reason);
        }

        await using var unmatched = await MySqlAgent.StartAsync(topology.Servers[1], [host.Address], settings =>
        {
            settings["ClusterName"] = "shop";
            settings["Database"]!["Port"] = FreePorts.Choose();
        });
        string[] places =
        [
            "ham4db agents",
            "ham4db status",
            "ham4db check shop",
            managerLog,
            $"cat '{unmatched.LogPath}'",
        ];
        foreach (var place in places)
        {
            await host.UntilAsync(place, "… matches no monitored server …");
        }
    }
}
