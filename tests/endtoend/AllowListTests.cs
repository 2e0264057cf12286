using System.Net;
using System.Net.Sockets;
using System.Text;
using Ham4Db.Core.Model;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Topologies;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Servers outside DiscoveryAllowedHosts, whoever names them: no connection is made to them, and so they get no credential.</summary>
public sealed class AllowListTests
{
    private const string Moving = "moving.invalid";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stranger_gets_no_connection_whoever_names_it()
    {
        using var stranger = new Stranger();
        var topology = new TopologyOptions
        {
            Flavor = ServerFlavor.MariaDb,
            Layout = TopologyLayout.ThreeNodes,
            // To its source it says that it is somebody else.
            ExtraSettings = new Dictionary<int, IReadOnlyList<string>>
            {
                [2] = [$"report_host={Stranger.Host}", $"report_port={stranger.Port}"],
            },
        };
        await using var fleet = await Fleet.StartAsync(
            topology,
            o => o with { InstancePollSeconds = 1, DiscoveryAllowedHosts = ["127.0.0.1"] },
            Cancelled
        );
        using var api = new FleetApi(fleet);
        var hosts = await fleet.Topology.Primary.QueryRowsAsync("SHOW SLAVE HOSTS", Cancelled);
        Assert.Contains(hosts, row => row["Host"] == Stranger.Host);

        // A replica whose source it is said to be. It does not begin to replicate: that connection would be the database's own.
        await fleet
            .Topology.Servers[1]
            .ExecuteAsync(
                $"STOP SLAVE; CHANGE MASTER TO MASTER_HOST='{Stranger.Host}', MASTER_PORT={stranger.Port}",
                Cancelled
            );
        await fleet.WaitForAsync("the source is seen", async () =>
            (await fleet.MembersAsync()).Single(m => m.Key == fleet.Key(1)).Snapshot.Replication?.Source.Host
            == Stranger.Host
        );

        var (address, outside) = ($"{Stranger.Host}/{stranger.Port}", "outside DiscoveryAllowedHosts");
        foreach (
            var path in new[]
            {
                $"discover/{address}",
                $"resolve/{address}",
                $"register-hostname-unresolve/{api.Path(0)}/{Stranger.Host}",
            }
        )
        {
            Assert.Contains(outside, await api.ErrorAsync(path), StringComparison.Ordinal);
        }
        await api.OkAsync($"async-discover/{address}");
        foreach (
            var path in new[]
            {
                $"relocate/{api.Path(2)}/{address}",
                $"move-below/{api.Path(2)}/{address}",
                $"set-read-only/{address}",
            }
        )
        {
            await api.ErrorAsync(path);
        }
        await PostAsync(
            fleet,
            "agents",
            $$"""{"engine":"postgresql","address":"{{Stranger.Host}}","port":5432,"agentPort":{{stranger.Port}},"tls":false,"intervalSeconds":1}""",
            HttpStatusCode.BadRequest
        );
        await PostAsync(
            fleet,
            "alerts/prometheus",
            $$$"""{"version":"4","alerts":[{"labels":{"alertname":"Down","instance":"{{{Stranger.Host}}}:{{{stranger.Port}}}"}}]}""",
            HttpStatusCode.OK
        );

        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(5));
        Assert.Empty(stranger.Received);
        Assert.All(await fleet.MembersAsync(), member => Assert.Equal("127.0.0.1", member.Key.Host));
    }

    [Fact]
    public async Task A_name_that_leads_elsewhere_since_is_not_followed()
    {
        var leadsTo = IPAddress.Loopback;
        var allowed = new AllowList(["127.0.0.1"], (name, _) =>
            Task.FromResult(name == Moving ? [leadsTo] : Array.Empty<IPAddress>())
        );
        var topology = new TopologyOptions
        {
            Flavor = ServerFlavor.MariaDb,
            Layout = new TopologyLayout([-1]),
            SemiSync = false,
        };
        await using var servers = await Topology.StartAsync(topology, Cancelled);
        var server = servers.Primary;
        using var stranger = new Stranger(server.Port);
        await using var fleet = await Fleet.StartAsync(
            services => services.AddSingleton(allowed).AddSingleton<INameService, NoNames>(),
            topology,
            o => o with { InstancePollSeconds = 1 },
            Cancelled
        );
        var key = new InstanceKey(DatabaseEngine.MySql, Moving, server.Port);
        using var api = new FleetApi(fleet);
        await api.OkAsync($"discover/{Moving}/{server.Port}");
        await fleet.WaitForAsync("it is watched by its name", async () =>
            await FindAsync(fleet, key) is { IsLastCheckValid: true }
        );

        leadsTo = IPAddress.Parse(Stranger.Host);
        // What is open may stay open; it needs a new connection now.
        await server.RestartAsync(cancellationToken: Cancelled);
        await fleet.WaitForAsync("it is refused", async () =>
            await FindAsync(fleet, key) is { LastCheckError: var error }
            && error.Contains("outside DiscoveryAllowedHosts", StringComparison.Ordinal)
        );
        await api.ErrorAsync($"discover/{Moving}/{server.Port}");
        await Task.Delay(TimeSpan.FromSeconds(3), Cancelled);
        Assert.Empty(stranger.Received);
    }

    /// <summary>Nobody else is asked about names.</summary>
    private sealed class NoNames : INameService
    {
        public Task<string> GetCanonicalNameAsync(string host, CancellationToken cancellationToken) =>
            throw new SocketException((int)SocketError.HostNotFound);

        public Task<IPAddress[]> GetAddressesAsync(string host, CancellationToken cancellationToken) =>
            throw new SocketException((int)SocketError.HostNotFound);

        public Task<string> GetNameAsync(IPAddress address, CancellationToken cancellationToken) =>
            throw new SocketException((int)SocketError.HostNotFound);
    }

    private static async Task<ClusterMember?> FindAsync(Fleet fleet, InstanceKey key) =>
        await fleet.Store.Directory.FindAsync(key, Cancelled) is { } entry
            ? (await fleet.Store.Members.ListAsync(entry.ClusterId, Cancelled)).Find(member => member.Key == key)
            : null;

    private static async Task PostAsync(Fleet fleet, string path, string body, HttpStatusCode expected)
    {
        using var http = new HttpClient();
        using var response = await http.PostAsync(
            $"http://{fleet.Options.ListenAddress}/api/v2/{path}",
            new StringContent(body, Encoding.UTF8, "application/json"),
            Cancelled
        );
        var text = await response.Content.ReadAsStringAsync(Cancelled);
        Assert.True(response.StatusCode == expected, text);
        Assert.Matches("DiscoveryAllowedHosts|may be discovered", text);
    }
}
