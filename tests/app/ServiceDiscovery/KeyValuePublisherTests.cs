using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Webhooks;
using Ham4Db.Functions.Tests.Webhooks.Fixtures;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;
using Microsoft.AspNetCore.Http;

namespace Ham4Db.Functions.Tests.ServiceDiscovery;

/// <summary>Keys of primaries in real stores.</summary>
public sealed class KeyValuePublisherTests
{
    [Fact]
    public async Task A_key_that_Consul_lost_is_written_again()
    {
        await using var service = await StartAsync("consul");
        using var outside = new Outside("consul", service.Port);
        Dictionary<string, string> values = new() { ["10.0.0.8:8500"] = $"127.0.0.1:{service.Port}" };
        var address = JsonSerializer.Deserialize<Dictionary<string, string>>(Recipe.Read("consul.json", values))![
            "ConsulAddress"
        ];
        await using var host = await ApiHost.StartAsync(options => options with { ConsulAddress = address });
        await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        await UntilAsync(outside, "mysql/master/shop", "127.0.0.1:3306");
        await outside.DeleteAsync("mysql/master/shop");
        await UntilAsync(outside, "mysql/master/shop", "127.0.0.1:3306");
        var printed = await Shell.RunAsync("sh", ["-c", Recipe.Read("consul.sh", values)], ApiHost.Cancellation);
        Assert.Equal("127.0.0.1:3306", printed.Trim());
    }

    [Theory, InlineData("etcd"), InlineData("consul")]
    public async Task Keys_are_written_and_follow_a_failover(string kind)
    {
        await using var service = await StartAsync(kind);
        using var outside = new Outside(kind, service.Port);
        await using var host = await HostAsync(kind, service.Port);
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Equal("127.0.0.1:3306", await outside.ReadAsync("mysql/master/shop"));
        Assert.Equal(
            ("127.0.0.1", "3306", "127.0.0.1", ""),
            (
                await outside.ReadAsync("mysql/master/shop/hostname"),
                await outside.ReadAsync("mysql/master/shop/port"),
                await outside.ReadAsync("mysql/master/shop/ipv4"),
                await outside.ReadAsync("mysql/master/shop/ipv6")
            )
        );
        await host.KillAsync(keys[0]);
        Assert.Equal("127.0.0.2:3306", (await host.GetAsync("/api/recover/127.0.0.1/3306")).Ok.Key());
        await UntilAsync(outside, "mysql/master/shop", "127.0.0.2:3306");
        Assert.Equal("1", await outside.ReadAsync("mysql/master/shop/epoch"));
        // On demand it is written whatever is thought to be there.
        await outside.DeleteAsync("mysql/master/shop/hostname");
        await host.ProbeAsync();
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/shop")).Ok;
        Assert.Equal("127.0.0.2", await outside.ReadAsync("mysql/master/shop/hostname"));
    }

    [Theory, InlineData("etcd"), InlineData("consul")]
    public async Task A_publisher_that_was_held_up_does_not_put_an_older_primary_over_a_newer_one(string kind)
    {
        await using var service = await StartAsync(kind);
        using var outside = new Outside(kind, service.Port);
        using var http = new HttpJson();
        var target = Target(kind, service.Port, http);
        var seen = await ReadFenceAsync(target);
        Assert.Equal(PublishedEpoch.None, seen);
        Assert.True(await target.TryWriteAsync("m/s/epoch", seen, 7, [new("m/s", "new:1")], ApiHost.Cancellation));
        Assert.False(await target.TryWriteAsync("m/s/epoch", seen, 6, [new("m/s", "old:1")], ApiHost.Cancellation));
        Assert.Equal("new:1", await outside.ReadAsync("m/s"));
        var now = await ReadFenceAsync(target);
        Assert.Equal(7, now.Epoch);
        Assert.True(await target.TryWriteAsync("m/s/epoch", now, 8, [new("m/s", "newer:1")], ApiHost.Cancellation));
        Assert.False(await target.TryWriteAsync("m/s/epoch", now, 8, [new("m/s", "old:1")], ApiHost.Cancellation));
        Assert.Equal(("newer:1", "8"), (await outside.ReadAsync("m/s"), await outside.ReadAsync("m/s/epoch")));
    }

    [Theory, InlineData("etcd"), InlineData("consul")]
    public async Task A_newer_epoch_of_another_deployment_is_not_overwritten_until_it_is_removed(string kind)
    {
        await using var service = await StartAsync(kind);
        using var outside = new Outside(kind, service.Port);
        using var http = new HttpJson();
        var target = Target(kind, service.Port, http);
        Assert.True(
            await target.TryWriteAsync(
                "mysql/master/shop/epoch",
                PublishedEpoch.None,
                99,
                [new("mysql/master/shop", "theirs:1")],
                ApiHost.Cancellation
            )
        );
        await using var host = await HostAsync(kind, service.Port);
        await AddAsync(host);
        await AddAsync(host, "127.0.1.", "zoo");
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        await UntilAsync(outside, "mysql/master/zoo", "127.0.1.1:3306");
        Assert.Equal("theirs:1", await outside.ReadAsync("mysql/master/shop"));
        Assert.Contains(
            "of epoch 99, and the local epoch is 0",
            (await host.GetAsync("/api/audit")).Text,
            StringComparison.Ordinal
        );
        await outside.DeleteAsync("mysql/master/shop/epoch");
        await UntilAsync(outside, "mysql/master/shop", "127.0.0.1:3306");
    }

    [Fact]
    public async Task What_cannot_be_reached_delays_no_failover_and_is_said()
    {
        await using var host = await HostAsync("etcd", 1);
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Contains(
            "127.0.0.1:1 cannot be reached: Connection refused",
            (await host.GetAsync("/api/audit")).Text,
            StringComparison.Ordinal
        );
        await host.KillAsync(keys[0]);
        Assert.Equal("127.0.0.2:3306", (await host.GetAsync("/api/recover/127.0.0.1/3306")).Ok.Key());

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (await host.Store.Routes.ListAsync(limit.Token) is not [{ KeyProblem.Length: > 0 }])
        {
            await Task.Delay(50, limit.Token);
        }
    }

    [Fact]
    public async Task A_key_follows_its_alias_to_a_younger_cluster()
    {
        await using var service = await StartAsync("etcd");
        using var outside = new Outside("etcd", service.Port);
        await using var host = await HostAsync("etcd", service.Port);
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        await host.KillAsync(keys[0]);
        _ = (await host.GetAsync("/api/recover/127.0.0.1/3306")).Ok;
        await UntilAsync(outside, "mysql/master/shop/epoch", "1");

        var first = Assert.Single(await host.Store.Clusters.ListAsync(ApiHost.Cancellation));
        await host.Store.Clusters.SaveAsync(first with { Alias = "old" }, ApiHost.Cancellation);
        await AddAsync(host, "127.0.1.");
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        await UntilAsync(outside, "mysql/master/shop", "127.0.1.1:3306");
    }

    [Fact]
    public async Task With_Consul_every_datacentre_can_be_written()
    {
        await using var service = await ServiceProgram.StartConsulAsync(ApiHost.Cancellation);
        using var outside = new Outside("consul", service.Port);
        using var http = new HttpJson();
        await outside.UntilReadyAsync();
        Assert.Equal(
            ["dc1"],
            await ConsulTarget.DatacentresAsync(
                http,
                new Uri($"http://127.0.0.1:{service.Port}"),
                "",
                ApiHost.Cancellation
            )
        );
        var target = new ConsulTarget(http, new Uri($"http://127.0.0.1:{service.Port}"), "", "dc1");
        Assert.True(
            await target.TryWriteAsync("a b/ü/epoch", PublishedEpoch.None, 1, [new("a b/ü", "x")], ApiHost.Cancellation)
        );
        Assert.Equal("x", await outside.ReadAsync("a b/ü"));
        Assert.Equal(1, (await target.ReadFenceAsync("a b/ü/epoch", ApiHost.Cancellation)).Epoch);
    }

    [Fact]
    public async Task A_right_that_is_missing_is_told_and_not_taken_for_a_lost_race()
    {
        await using var service = await ServiceProgram.StartConsulAsync(
            ApiHost.Cancellation,
            """acl { enabled = true default_policy = "deny" tokens { master = "root" } }"""
        );
        using var http = new HttpJson();
        IKeyValueTarget With(string token) =>
            new ConsulTarget(http, new Uri($"http://127.0.0.1:{service.Port}"), token, "");
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (true)
        {
            try
            {
                Assert.True(
                    await With("root")
                        .TryWriteAsync("m/s/epoch", PublishedEpoch.None, 1, [new("m/s", "a:1")], limit.Token)
                );
                break;
            }
            catch (PublishException)
            {
                // It has no leader yet, or has not made the token.
                await Task.Delay(100, limit.Token);
            }
        }

        Assert.False(
            await With("root")
                .TryWriteAsync("m/s/epoch", PublishedEpoch.None, 1, [new("m/s", "a:1")], ApiHost.Cancellation)
        );
        var told = await Assert.ThrowsAsync<PublishException>(() =>
            With("").TryWriteAsync("m/s/epoch", PublishedEpoch.None, 1, [new("m/s", "a:1")], ApiHost.Cancellation)
        );
        Assert.Contains("did not write m/s: Permission denied", told.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hung_etcd_member_is_passed_over_and_errors_keep_their_text()
    {
        await using var service = await StartAsync("etcd");
        using var hung = new TcpListener(IPAddress.Loopback, 0);
        hung.Start();
        using var http = new HttpJson();
        var target = new EtcdTarget(
            http,
            [new($"http://{hung.LocalEndpoint}"), new($"http://127.0.0.1:{service.Port}")],
            "",
            ""
        );

        var watch = Stopwatch.StartNew();
        for (var epoch = 1; epoch <= 3; epoch++)
        {
            Assert.True(
                await target.TryWriteAsync("m/s/epoch", await ReadFenceAsync(target), epoch, [], ApiHost.Cancellation)
            );
        }

        Assert.InRange(watch.Elapsed.TotalSeconds, 0, 8);
        hung.Stop();
        var refused = await Assert.ThrowsAsync<PublishException>(() => target.ReadFenceAsync("", ApiHost.Cancellation));
        Assert.Contains("key is not provided", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_cannot_be_repaired_is_a_finding_and_delays_no_other()
    {
        // This stand-in for Consul loses every key, and later refuses those of one cluster.
        var refuses = false;
        await using var consul = await Receiver.StartAsync(
            (context, _) =>
            {
                var isRefused = refuses && $"{context.Request.Path}".EndsWith("/shop/epoch", StringComparison.Ordinal);
                var status = HttpMethods.IsGet(context.Request.Method) ? 404 : 200;
                return Receiver.StatusAsync(context, isRefused ? 403 : status);
            }
        );
        await using var host = await HostAsync("consul", new Uri(consul.Url).Port);
        var keys = await AddAsync(host);
        var id = await DeliveryTests.ClusterAsync(host);
        await host.Store.Routes.DecideAsync(
            id,
            _ => Task.FromResult<ClusterRoute?>(new(id, keys[0])),
            ApiHost.Cancellation
        );
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        refuses = true;

        await DeliveryTests.UntilAsync(async () =>
            await host.Store.Routes.FindAsync(id, ApiHost.Cancellation) is { KeyProblem.Length: > 0 }
        );
        await AddAsync(host, "127.0.1.", "zoo");
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Contains(consul.All, request => request.Text.Contains("master/zoo", StringComparison.Ordinal));
    }

    [Theory, InlineData("etcd"), InlineData("consul")]
    public async Task Check_changes_no_key_and_names_a_store_that_is_down(string kind)
    {
        var service = await StartAsync(kind);
        await using var host = await HostAsync(kind, service.Port);
        await using (service)
        {
            using var outside = new Outside(kind, service.Port);
            await AddAsync(host);
            _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
            var epoch = await outside.ReadAsync("mysql/master/shop/epoch");

            Assert.DoesNotContain("could not follow", await CheckAsync(host), StringComparison.Ordinal);
            Assert.Equal(epoch, await outside.ReadAsync("mysql/master/shop/epoch"));
        }

        Assert.Contains("could not follow a new primary", await CheckAsync(host), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_names_a_token_that_can_only_read()
    {
        await using var consul = await Receiver.StartAsync(
            (context, _) =>
                HttpMethods.IsGet(context.Request.Method)
                    ? context.Response.WriteAsync("""[{"Value":"MA==","ModifyIndex":7}]""", context.RequestAborted)
                    : Receiver.StatusAsync(context, 403)
        );
        await using var host = await HostAsync("consul", new Uri(consul.Url).Port);
        await AddAsync(host);
        await host.GetAsync("/api/submit-masters-to-kv-stores/");

        Assert.Matches("could not follow a new primary: .* returned 403", await CheckAsync(host));
    }

    private static async Task<string> CheckAsync(ApiHost host) =>
        (await host.GetAsync("/api/v2/clusters/shop/check?login=false")).Text;

    private static async Task<ServiceProgram> StartAsync(string kind)
    {
        var service =
            kind == "etcd"
                ? await ServiceProgram.StartEtcdAsync(ApiHost.Cancellation)
                : await ServiceProgram.StartConsulAsync(ApiHost.Cancellation);
        using var outside = new Outside(kind, service.Port);
        await outside.UntilReadyAsync();
        return service;
    }

    private static IKeyValueTarget Target(string kind, int port, HttpJson http) =>
        kind == "etcd"
            ? new EtcdTarget(http, [new Uri("http://127.0.0.1:1"), new Uri($"http://127.0.0.1:{port}")], "", "")
            : new ConsulTarget(http, new Uri($"http://127.0.0.1:{port}"), "", "");

    private static Task<PublishedEpoch> ReadFenceAsync(IKeyValueTarget target) =>
        target.ReadFenceAsync("m/s/epoch", ApiHost.Cancellation);

    private static Task<ApiHost> HostAsync(string kind, int port) =>
        ApiHost.StartAsync(options =>
            kind == "etcd"
                ? options with
                {
                    EtcdAddresses = [$"http://127.0.0.1:{port}"],
                }
                : options with
                {
                    ConsulAddress = $"127.0.0.1:{port}",
                }
        );

    private static async Task UntilAsync(Outside outside, string key, string value)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (await outside.ReadAsync(key) is var found && found != value)
        {
            Assert.False(limit.IsCancellationRequested, $"{key} is {found}.");
            await Task.Delay(50, ApiHost.Cancellation);
        }
    }

    // Addresses, so that no name has to be looked up.
    private static async Task<IReadOnlyList<InstanceKey>> AddAsync(
        ApiHost host,
        string network = "127.0.0.",
        string alias = "shop"
    )
    {
        var keys = await host.AddClusterAsync(network, alias: alias);
        var id = (await host.Store.Directory.FindAsync(keys[0], ApiHost.Cancellation))!.ClusterId;
        await host.Store.Clusters.SaveAsync(
            new ClusterRecord
            {
                ClusterId = id,
                Name = keys[0].ToString(),
                Alias = alias,
                Primary = keys[0],
            },
            ApiHost.Cancellation
        );
        return keys;
    }

    /// <summary>Reads a store by its own interface, as an application would.</summary>
    private sealed class Outside(string kind, int port) : IDisposable
    {
        private readonly HttpClient _http = new() { BaseAddress = new Uri($"http://127.0.0.1:{port}") };

        public async Task<string?> ReadAsync(string key)
        {
            if (kind == "consul")
            {
                using var response = await _http.GetAsync($"/v1/kv/{Path(key)}?raw", ApiHost.Cancellation);
                return response.StatusCode == HttpStatusCode.OK
                    ? await response.Content.ReadAsStringAsync(ApiHost.Cancellation)
                    : null;
            }

            var json = await EtcdAsync("/v3/kv/range", key);
            if (!json.TryGetProperty("kvs", out var found))
            {
                return null;
            }
            return found[0].TryGetProperty("value", out var value)
                ? Encoding.UTF8.GetString(value.GetBytesFromBase64())
                : "";
        }

        public async Task DeleteAsync(string key)
        {
            if (kind == "consul")
            {
                (await _http.DeleteAsync($"/v1/kv/{Path(key)}", ApiHost.Cancellation))
                    .EnsureSuccessStatusCode()
                    .Dispose();
            }
            else
            {
                _ = await EtcdAsync("/v3/kv/deleterange", key);
            }
        }

        /// <summary>A store listens before it has a leader.</summary>
        public async Task UntilReadyAsync()
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
            while (true)
            {
                try
                {
                    using var response =
                        kind == "consul"
                            ? await _http.GetAsync("/v1/kv/none?consistent", limit.Token)
                            : await _http.PostAsJsonAsync("/v3/kv/range", new { key = "eA==" }, limit.Token);
                    if (response.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound)
                    {
                        return;
                    }
                }
                catch (HttpRequestException)
                {
                    // Not yet.
                }

                await Task.Delay(50, limit.Token);
            }
        }

        public void Dispose() => _http.Dispose();

        private static string Path(string key) => string.Join('/', key.Split('/').Select(Uri.EscapeDataString));

        private async Task<JsonElement> EtcdAsync(string path, string key)
        {
            using var response = await _http.PostAsJsonAsync(
                path,
                new { key = Convert.ToBase64String(Encoding.UTF8.GetBytes(key)) },
                ApiHost.Cancellation
            );
            return await response
                .EnsureSuccessStatusCode()
                .Content.ReadFromJsonAsync<JsonElement>(ApiHost.Cancellation);
        }
    }
}
