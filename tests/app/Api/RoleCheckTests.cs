using System.Net;
using System.Net.Sockets;
using System.Text;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Access;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Webhooks;
using Ham4Db.Topologies;

namespace Ham4Db.Functions.Tests.Api;

/// <summary>What load balancers are told: the last decision.</summary>
public sealed class RoleCheckTests
{
    [Fact]
    public async Task The_primary_is_told_and_follows_a_failover()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db", alias: "shop");
        var primary = (await host.GetAsync("/api/v2/clusters/shop/primary")).Raw;
        Assert.Equal(
            ("db1:3306", "db1", 3306),
            (
                primary.GetProperty("address").GetString(),
                primary.GetProperty("instance").GetProperty("host").GetString(),
                primary.GetProperty("instance").GetProperty("port").GetInt32()
            )
        );
        Assert.Equal("200 503 503", await StatusesAsync(host, "primary"));
        Assert.Equal("503 200 200", await StatusesAsync(host, "replica"));

        await host.KillAsync(keys[0]);
        Assert.Equal("200 503 503", await StatusesAsync(host, "primary"));
        Assert.Equal("503 200 200", await StatusesAsync(host, "replica"));
        _ = (await host.GetAsync("/api/recover/db1/3306")).Ok;
        await host.ProbeAsync();
        Assert.Equal(
            "db2:3306",
            (await host.GetAsync("/api/v2/clusters/shop/primary")).Raw.GetProperty("address").GetString()
        );
        Assert.Equal("503 200 503", await StatusesAsync(host, "primary"));
        // It comes back writable, before anybody has made it read-only.
        (host.Fleet[keys[0]].IsAlive, host.Fleet[keys[0]].IsReadOnly) = (true, false);
        await host.ProbeAsync();
        Assert.Equal("503 200 503", await StatusesAsync(host, "primary"));
    }

    [Fact]
    public async Task A_second_writer_and_an_old_probe_change_nothing_and_a_read_only_primary_is_none()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db", alias: "shop");
        // A replica that nobody made read-only is none.
        host.Fleet[keys[1]].IsReadOnly = false;
        await host.ProbeAsync();
        Assert.Equal("200 503 503", await StatusesAsync(host, "primary"));
        host.Fleet[keys[1]].Source = null;
        await host.ProbeAsync();
        Assert.Equal("200 503 503", await StatusesAsync(host, "primary"));
        host.Fleet[keys[1]].Source = keys[0];
        host.Fleet[keys[0]].IsReadOnly = true;
        await host.ProbeAsync();
        Assert.Equal("No primary accepts writes.", await ProblemAsync(host, "clusters/shop/primary"));

        host.Fleet[keys[0]].IsReadOnly = false;
        await host.ProbeAsync();
        var cluster = await DeliveryTests.ClusterAsync(host);
        var old = DateTimeOffset.UtcNow.AddSeconds(-60);
        var members = await host.Store.Members.ListAsync(cluster, ApiHost.Cancellation);
        await host.Store.Members.SaveAsync(
            cluster,
            members.Select(m => m with { LastChecked = old }),
            ApiHost.Cancellation
        );
        await host.Store.Heartbeats.UpsertAsync(cluster, new Heartbeat(old, "test"), ApiHost.Cancellation);
        Assert.Equal("200 503 503", await StatusesAsync(host, "primary"));
        Assert.Equal("503 503 503", await StatusesAsync(host, "replica"));

        // A prober that says so each hour is believed for that long, and no longer.
        await host.Store.Heartbeats.UpsertAsync(
            cluster,
            new Heartbeat(old, "test", IntervalSeconds: 3600),
            ApiHost.Cancellation
        );
        Assert.Equal("503 200 200", await StatusesAsync(host, "replica"));
        await host.Store.Heartbeats.UpsertAsync(
            cluster,
            new Heartbeat(old, "test", IntervalSeconds: 30),
            ApiHost.Cancellation
        );
        Assert.Equal("503 503 503", await StatusesAsync(host, "replica"));
    }

    [Fact]
    public async Task The_agent_check_is_silent_about_what_it_does_not_know()
    {
        var port = FreePorts.Choose();
        await using var host = await ApiHost.StartAsync(options =>
            options with
            {
                HAProxyAgentCheckAddress = $"127.0.0.1:{port}",
                InstancePollSeconds = 60,
            }
        );
        await host.AddClusterAsync("db", alias: "shop");
        await host.AddClusterAsync("other", alias: "reports");
        _ = (await host.GetAsync("/api/v2/instances/b1:3306/primary")).Problem(HttpStatusCode.NotFound);
        _ = (await host.GetAsync("/api/v2/clusters/b1:3306/primary")).Problem(HttpStatusCode.NotFound);
        (string Request, string Answer)[] exchanges =
        [
            ("primary db1:3306", "up\n"),
            ("primary db2:3306", "down\n"),
            ("replica db2:3306 5\r", "up\n"),
            ("replica db1:3306", "down\n"),
            ("primary db1:3306 cluster=shop", "up\n"),
            ("primary db1:3306 cluster=reports\r", "down\n"),
            ("primary db1:3306 cluster=unknown", "up\n"),
            ("replica db2:3306 5 cluster=shop", "up\n"),
            ("replica db2:3306 cluster=reports", "down\n"),
            ("primary b1:3306", ""),
            ("replica db2:3306 -1", ""),
            ("primary :::", ""),
            ("", ""),
        ];
        foreach (var (request, answer) in exchanges)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, port, ApiHost.Cancellation);
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request + "\n"), ApiHost.Cancellation);
            using var reader = new StreamReader(client.GetStream());
            Assert.Equal(answer, await reader.ReadToEndAsync(ApiHost.Cancellation));
        }
    }

    [Fact]
    public async Task A_replica_must_replicate_and_lag_no_more_than_is_asked_for()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db", alias: "shop");
        host.Fleet[keys[1]].LagSeconds = 4;
        await host.ProbeAsync();
        Assert.Equal("503 200 200", await StatusesAsync(host, "replica"));
        await Task.Delay(1100, ApiHost.Cancellation);
        Assert.Matches(
            "db2:3306 lags by [5-9] s, and 4 s are allowed",
            await ProblemAsync(host, "instances/db2:3306/replica?max-lag=4")
        );
        host.Fleet[keys[2]].IsApplying = false;
        await host.ProbeAsync();
        Assert.Contains(
            "db3:3306 does not replicate",
            await ProblemAsync(host, "instances/db3:3306/replica"),
            StringComparison.Ordinal
        );
        _ = (await host.GetAsync("/api/begin-downtime/db2/3306/me/backup/1h")).Ok;
        Assert.Contains(
            "db2:3306 is downtimed",
            await ProblemAsync(host, "instances/db2:3306/replica"),
            StringComparison.Ordinal
        );
        _ = (await host.GetAsync("/api/v2/instances/db2:3306/replica?max-lag=-1")).Problem(HttpStatusCode.BadRequest);
        _ = (await host.GetAsync("/api/v2/instances/nobody:3306/replica")).Problem(HttpStatusCode.NotFound);
        _ = (await host.GetAsync("/api/v2/clusters/nobody/primary")).Problem(HttpStatusCode.NotFound);
    }

    [Theory, InlineData("reports"), InlineData("shop")]
    public async Task A_member_of_another_cluster_has_no_role(string alias)
    {
        await using var host = await ApiHost.StartAsync();
        var first = await host.AddClusterAsync("127.0.0.", alias: "shop");
        var record = new ClusterRecord
        {
            ClusterId = await DeliveryTests.ClusterAsync(host),
            Name = $"{first[0]}",
            Alias = "shop",
            Primary = first[0],
        };
        await host.Store.Clusters.SaveAsync(record, ApiHost.Cancellation);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores")).Ok;
        await host.AddClusterAsync("db", alias: alias);
        Assert.Equal("503 503 503", await StatusesAsync(host, "primary?cluster=shop"));
        Assert.Equal("503 503 503", await StatusesAsync(host, "replica?cluster=shop"));
        Assert.Equal("200 503 503", await StatusesAsync(host, "primary?cluster=unknown"));
        var own = await host.GetAsync($"/api/v2/instances/{first[0]}/primary?cluster=shop");
        Assert.Equal(HttpStatusCode.OK, own.Status);
    }

    [Fact]
    public async Task A_stopped_replica_is_unreadable_while_an_unseen_primary_streams()
    {
        await using var host = await ApiHost.StartAsync(options => options with { InstancePollSeconds = 60 });
        var keys = await host.AddClusterAsync("db");
        host.Fleet[keys[2]].IsApplying = false;
        await host.ProbeAsync();
        var cluster = await DeliveryTests.ClusterAsync(host);
        var members = await host.Store.Members.ListAsync(cluster, ApiHost.Cancellation);
        await host.Store.Members.SaveAsync(
            cluster,
            members.Select(member => member with { IsLastCheckValid = member.Key != keys[0] }),
            ApiHost.Cancellation
        );
        Assert.Equal("503 200 503", await StatusesAsync(host, "replica"));
    }

    [Fact]
    public async Task A_replica_lags_as_much_as_its_source()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db");
        host.Fleet[keys[2]].Source = keys[1];
        host.Fleet[keys[1]].LagSeconds = 100;
        await host.ProbeAsync();
        Assert.Equal("503 503 503", await StatusesAsync(host, "replica"));
        Assert.Equal("503 200 200", await StatusesAsync(host, "replica?max-lag=200"));
    }

    [Theory, InlineData(false, HttpStatusCode.Unauthorized), InlineData(true, HttpStatusCode.OK)]
    public async Task They_need_no_role_where_the_configuration_says_so(bool anonymous, HttpStatusCode expected)
    {
        await using var host = await ApiHost.StartAsync(options =>
            options.WithTokens() with
            {
                AnonymousLoadBalancerChecks = anonymous,
            }
        );
        var keys = host.Fleet.AddCluster("db", 1, "shop");
        foreach (var key in keys)
        {
            _ = (
                await host.GetAsync(
                    $"/api/discover/{key.Host}/{key.Port}",
                    ("Authorization", "Bearer " + Callers.Admin)
                )
            ).Ok;
        }
        await host.ProbeAsync();
        foreach (
            var path in new[] { "clusters/shop/primary", "instances/db1:3306/primary", "instances/db2:3306/replica" }
        )
        {
            Assert.Equal(expected, (await host.GetAsync("/api/v2/" + path)).Status);
        }
        Assert.Equal(HttpStatusCode.Unauthorized, (await host.GetAsync("/api/v2/clusters")).Status);
    }

    private static async Task<string> StatusesAsync(ApiHost host, string role)
    {
        var statuses = new List<int>();
        foreach (var name in new[] { "db1", "db2", "db3" })
        {
            var get = await host.GetAsync($"/api/v2/instances/{name}:3306/{role}");
            var head = await host.SendAsync(HttpMethod.Head, $"/api/v2/instances/{name}:3306/{role}");
            Assert.Equal((get.Status, ""), (head.Status, head.Text));
            statuses.Add((int)get.Status);
        }

        return string.Join(' ', statuses);
    }

    private static async Task<string> ProblemAsync(ApiHost host, string path) =>
        (await host.GetAsync("/api/v2/" + path)).Problem(HttpStatusCode.ServiceUnavailable);
}
