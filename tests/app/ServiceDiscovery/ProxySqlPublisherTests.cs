using System.Net;
using System.Text.Json;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Configuration;
using Ham4Db.Functions.Tests.Webhooks.Fixtures;
using Ham4Db.Storage;
using Ham4Db.Storage.Tests.Detached;
using Ham4Db.Topologies.Routing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ham4Db.Functions.Tests.ServiceDiscovery;

public sealed class ProxySqlPublisherTests
{
    [Theory]
    [InlineData(1000, "20:127.0.0.2*1000 ")]
    [InlineData(0, "20:127.0.0.2 ")]
    public async Task A_new_reader_gets_a_share_of_the_reads(int weight, string expected)
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(10, "127.0.0.1");
        proxy.Add(20, "127.0.0.3", weight);
        await using var host = await HostAsync(proxy.Key);
        await AddAsync(host);

        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;

        Assert.Contains(expected, proxy.Runtime, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hostgroups_follow_a_failover_and_an_old_primary_gets_no_traffic()
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(10, "127.0.0.1", weight: 5, useSsl: true);
        proxy.Add(20, "127.0.0.1");
        proxy.Add(20, "127.0.0.3", weight: 7, useSsl: true);
        proxy.Add(20, "10.9.9.9");
        proxy.Add(99, "127.0.0.1");
        await using var host = await HostAsync(proxy.Key);
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Equal("10:127.0.0.1*5+ssl 20:10.9.9.9 20:127.0.0.2+ssl 20:127.0.0.3*7+ssl 99:127.0.0.1", proxy.Runtime);
        Assert.Equal(proxy.Runtime, proxy.Disk);

        await host.KillAsync(keys[0]);
        Assert.Equal("127.0.0.2:3306", (await host.GetAsync("/api/recover/127.0.0.1/3306")).Ok.Key());
        await UntilAsync(() => proxy.Runtime.StartsWith("10:127.0.0.2*5+ssl ", StringComparison.Ordinal));
        await host.ProbeAsync();
        await UntilAsync(() =>
            proxy.Runtime == "10:127.0.0.2*5+ssl 20:10.9.9.9 20:127.0.0.3*7+ssl 99:127.0.0.1"
            && proxy.Disk == proxy.Runtime
        );
        // What is as it should be is left alone.
        var changes = proxy.Changes.Count;
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Equal(changes, proxy.Changes.Count);
    }

    [Fact]
    public async Task A_former_primary_keeps_the_name_by_which_the_router_knows_it()
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(10, "localhost");
        await using var host = await HostAsync(proxy.Key);
        var keys = await AddAsync(host);

        await host.KillAsync(keys[0]);
        _ = (await host.GetAsync("/api/recover/127.0.0.1/3306")).Ok;
        await UntilAsync(() => proxy.Runtime.StartsWith("10:127.0.0.2 ", StringComparison.Ordinal));
        await host.ProbeAsync();
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;

        Assert.Equal("10:127.0.0.2 20:127.0.0.3 20:localhost-off", proxy.Runtime);
        var changes = proxy.Changes.Count;
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Equal(changes, proxy.Changes.Count);
    }

    [Fact]
    public async Task A_switchover_holds_until_transactions_end_and_announces_the_primary()
    {
        await using var proxy = new ProxySqlAdminServer();
        await using var receiver = await Receiver.StartAsync();
        await using var host = await HostAsync(
            proxy.Key,
            new WebhookEndpoint
            {
                Name = "router",
                Url = receiver.Url,
                Events = ["primary-changed"],
            }
        );
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        proxy.Answer("INSERT INTO stats_mysql_connection_pool VALUES (10, '127.0.0.1', 3306, 'ONLINE', 1)");
        var switching = host.PostAsync(
            "/api/v2/clusters/shop/takeover?wait=60",
            """{"auto":true,"to":"127.0.0.2:3306","budgetMilliseconds":120000}"""
        );
        await UntilAsync(() => proxy.Runtime.StartsWith("10:127.0.0.1-off ", StringComparison.Ordinal));
        Assert.Equal(
            "127.0.0.1:3306",
            (await host.GetAsync("/api/v2/clusters/shop/primary")).Raw.GetProperty("address").GetString()
        );
        Assert.False(host.Fleet[keys[0]].IsReadOnly);
        Assert.DoesNotContain("-off", proxy.Disk, StringComparison.Ordinal);

        proxy.Answer("DELETE FROM stats_mysql_connection_pool");
        await switching;
        await UntilAsync(() => proxy.Runtime.StartsWith("10:127.0.0.2 20:", StringComparison.Ordinal));
        var told = await receiver.UntilAsync(2);
        Assert.Equal(
            [">127.0.0.1", "127.0.0.1>127.0.0.2"],
            told.Select(one => $"{one.Data.GetProperty("failedHost")}>{one.Data.GetProperty("successorHost")}")
        );
    }

    [Fact]
    public async Task An_abandoned_hold_is_released_and_a_lagging_reader_returns_with_its_settings()
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(20, "127.0.0.3", weight: 7);
        await using var host = await HostAsync(proxy.Key);
        var keys = await AddAsync(host);
        host.Fleet[keys[2]].LagSeconds = 100;
        await host.ProbeAsync();
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        await UntilAsync(() => proxy.Runtime == "10:127.0.0.1 20:127.0.0.2*7 20:127.0.0.3*7-off");

        await using var session = await host.Service<RouterList>().All()[0].OpenAsync([], ApiHost.Cancellation);
        await session.HoldAsync(ApiHost.Cancellation);
        var id = (await host.Store.Routes.ListAsync(ApiHost.Cancellation))[0].ClusterId;
        await host.Store.Routes.UpdateAsync(
            id,
            route => route with { Hold = TimeSpan.FromHours(1), Revision = route.Revision + 1 },
            ApiHost.Cancellation
        );
        host.Fleet[keys[2]].LagSeconds = 0;
        await host.ProbeAsync();
        await UntilAsync(() => proxy.Runtime == "10:127.0.0.1 20:127.0.0.2*7 20:127.0.0.3*7");
    }

    [Fact]
    public async Task A_route_that_another_manager_loaded_and_did_not_save_is_saved()
    {
        await using var proxy = new ProxySqlAdminServer();
        await using var host = await HostAsync(proxy.Key);
        await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        proxy.Answer("UPDATE disk_mysql_servers SET hostname = '127.0.0.9' WHERE hostgroup_id = 10");
        var id = (await host.Store.Routes.ListAsync(ApiHost.Cancellation))[0].ClusterId;

        await host.Store.Routes.UpdateAsync(
            id,
            route => route with { Revision = route.Revision + 1 },
            ApiHost.Cancellation
        );
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;

        Assert.Equal("10:127.0.0.1 20:127.0.0.2 20:127.0.0.3", proxy.Disk);
    }

    [Fact]
    public async Task A_cluster_that_takes_the_alias_of_another_does_not_get_its_hostgroups()
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(10, "127.0.0.1");
        await using var host = await HostAsync(proxy.Key);
        await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        await AddAsync(host, "127.0.1.", "pay");
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        _ = (await host.GetAsync("/api/set-cluster-alias/pay?alias=shop")).Ok;
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Equal("10:127.0.0.1 20:127.0.0.2 20:127.0.0.3", proxy.Runtime);
    }

    [Fact]
    public async Task One_that_cannot_be_reached_delays_no_failover_and_is_said()
    {
        await using var host = await HostAsync(new InstanceKey(DatabaseEngine.MySql, "127.0.0.1", 1));
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Contains("ProxySQL 127.0.0.1:1: ", (await host.GetAsync("/api/audit")).Text, StringComparison.Ordinal);
        await host.KillAsync(keys[0]);
        Assert.Equal("127.0.0.2:3306", (await host.GetAsync("/api/recover/127.0.0.1/3306")).Ok.Key());
    }

    [Fact]
    public void The_writer_is_alone_in_its_group_and_stays_a_reader_only_where_there_is_no_other()
    {
        var admin = new ProxySqlAdmin { WriterHostgroup = 1, ReaderHostgroup = 2 };
        var (primary, other) = (Key("p"), Key("o'; DROP TABLE x;--"));
        Assert.Equal([], ProxySqlPlan.Make(admin, [new(1, "p", 3306), new(2, "p", 3306)], primary, [], []));
        Assert.Equal(
            [
                "INSERT OR IGNORE INTO mysql_servers (hostgroup_id, hostname, port, comment) VALUES (1, 'p', 3306, 'ham4db')",
                "UPDATE mysql_servers SET status = 'ONLINE' WHERE hostgroup_id = 1 AND hostname = 'p' AND port = 3306",
                "DELETE FROM mysql_servers WHERE hostgroup_id = 1 AND hostname = 'o''; DROP TABLE x;--' AND port = 3306",
                "INSERT OR IGNORE INTO mysql_servers (hostgroup_id, hostname, port, comment) VALUES (2, 'o''; DROP TABLE x;--', 3306, 'ham4db')",
                "DELETE FROM mysql_servers WHERE hostgroup_id = 2 AND hostname = 'p' AND port = 3306",
                "LOAD MYSQL SERVERS TO RUNTIME",
                "SAVE MYSQL SERVERS TO DISK",
            ],
            ProxySqlPlan.Make(admin, [new(1, other.Host, 3306), new(2, "p", 3306)], primary, [other], [])
        );
        // Nobody else may be read from: the primary stays.
        Assert.Equal(
            ["DELETE FROM mysql_servers WHERE hostgroup_id = 2 AND hostname = 'b' AND port = 3306"],
            ProxySqlPlan
                .Make(admin, [new(1, "p", 3306), new(2, "p", 3306), new(2, "b", 3306)], primary, [], [Key("b")])
                .SkipLast(2)
        );
    }

    [Theory]
    [InlineData(
        """{"Address": "", "User": "u", "Clusters": ["*"], "WriterHostgroup": 1, "ReaderHostgroup": 2}""",
        "allowed: host or host:port"
    )]
    [InlineData(
        """{"Address": "p:6032", "Clusters": ["*"], "WriterHostgroup": 1, "ReaderHostgroup": 2}""",
        "p:6032 has no User"
    )]
    [InlineData(
        """{"Address": "p:6032", "User": "u", "WriterHostgroup": 1, "ReaderHostgroup": 2}""",
        "p:6032 has no Clusters"
    )]
    [InlineData(
        """{"Address": "p:6032", "User": "u", "Clusters": ["("], "WriterHostgroup": 1, "ReaderHostgroup": 2}""",
        "has \"(\" among its Clusters"
    )]
    [InlineData(
        """{"Address": "p:6032", "User": "u", "Password": "planted", "Clusters": ["*"], "WriterHostgroup": 1, "ReaderHostgroup": 1}""",
        "allowed: two numbers from 0"
    )]
    [InlineData("""{"Address": "p:6032", "Pass": "planted"}""", "is invalid at $[0].Pass (its value is not shown)")]
    public void What_is_wrong_is_named(string item, string error)
    {
        using var folder = new ConfigurationFolder();
        var message = string.Join(
            '\n',
            folder.ErrorsOf($$"""{"ProxySQLAdmins": [{{item}}]}""").Select(note => note.Text)
        );
        Assert.Contains(error, message, StringComparison.Ordinal);
        Assert.DoesNotContain("planted", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reader_that_leaves_goes_offline_and_a_rejected_update_refuses_a_switchover()
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(20, "127.0.0.3", weight: 7);
        await using var host = await HostAsync(proxy.Key);
        await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        proxy.Answer("PRAGMA query_only = ON");
        _ = (await host.GetAsync("/api/forget/127.0.0.3/3306")).Ok;
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;

        var refused = await host.GetAsync("/api/graceful-master-takeover-auto/shop/127.0.0.2/3306");
        Assert.Contains("readonly database", refused.Error, StringComparison.Ordinal);
        proxy.Answer("PRAGMA query_only = OFF");
        await UntilAsync(() => proxy.Runtime == "10:127.0.0.1 20:127.0.0.2*7 20:127.0.0.3*7-off");
    }

    [Fact]
    public async Task A_manager_without_its_store_applies_only_its_own_decisions()
    {
        using var folder = new ConfigurationFolder();
        await using var file = new SqliteTableStore(Path.Combine(folder.Working, "shared.db"));
        var shared = new InterruptedStore(file);
        var tables = SharedStorage.Open(() => shared, folder.Working, NullLogger.Instance, TimeProvider.System);
        await using var proxy = new ProxySqlAdminServer();
        await using var host = await HostAsync(proxy.Key, tables: tables);
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        var rounds = shared.Rounds;
        await UntilAsync(() => shared.Rounds > rounds + 2);
        shared.IsDown = true;
        await UntilAsync(() => host.Store.DetachedSince is not null);

        // Another manager takes a reader offline, and then demotes the primary.
        proxy.Answer(
            $"UPDATE mysql_servers SET status = 'OFFLINE_SOFT', comment = '{ProxySqlPlan.Mark}' WHERE hostname = '127.0.0.3'"
        );
        proxy.Answer("LOAD MYSQL SERVERS TO RUNTIME");
        await host.ProbeAsync();
        await host.Service<RouterWatch>().RunAsync(force: true, ApiHost.Cancellation);
        Assert.Equal("10:127.0.0.1 20:127.0.0.2 20:127.0.0.3-off", proxy.Runtime);
        Assert.Equal(
            "127.0.0.1:3306",
            (await host.GetAsync("/api/v2/clusters/shop/primary")).Raw.GetProperty("address").GetString()
        );
        Assert.True(host.Service<ProbeRequests>().Take(keys[0]));
        host.Fleet[keys[0]].IsReadOnly = true;
        await host.ProbeAsync();
        _ = (await host.GetAsync("/api/v2/clusters/shop/primary")).Problem(HttpStatusCode.ServiceUnavailable);

        host.Fleet[keys[1]].IsReadOnly = false;
        var route = (await host.Store.Routes.ListAsync(ApiHost.Cancellation))[0];
        await host.Service<RouteDecisions>().ObserveAsync(route.ClusterId, keys[1], route.Epoch, ApiHost.Cancellation);
        await UntilAsync(() => proxy.Runtime == "10:127.0.0.2 20:127.0.0.2 20:127.0.0.3-off");
    }

    [Theory, InlineData("OFFLINE_HARD"), InlineData("OFFLINE_SOFT")]
    public async Task A_primary_that_is_parked_in_the_writer_hostgroup_goes_online(string status)
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(10, "127.0.0.1");
        proxy.Add(10, "127.0.0.2");
        proxy.Answer($"UPDATE mysql_servers SET status = '{status}' WHERE hostname = '127.0.0.1'");
        proxy.Answer("LOAD MYSQL SERVERS TO RUNTIME");
        await using var host = await HostAsync(proxy.Key);
        await AddAsync(host);

        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;

        Assert.Equal("10:127.0.0.1 20:127.0.0.2 20:127.0.0.3", proxy.Runtime);
    }

    [Fact]
    public async Task A_forgotten_reader_goes_offline_under_the_name_by_which_the_router_knows_it()
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(10, "127.1");
        proxy.Add(20, "127.2");
        await using var host = await HostAsync(proxy.Key);
        await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;

        _ = (await host.GetAsync("/api/forget/127.0.0.2/3306")).Ok;
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;

        await UntilAsync(() => proxy.Runtime == "10:127.1 20:127.0.0.3 20:127.2-off");
    }

    [Fact]
    public async Task A_member_keeps_the_name_by_which_the_router_knows_it()
    {
        await using var proxy = new ProxySqlAdminServer();
        proxy.Add(10, "127.1");
        proxy.Add(20, "127.2");
        await using var host = await HostAsync(proxy.Key);
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        Assert.Equal("10:127.1 20:127.0.0.3 20:127.2", proxy.Runtime);

        await host.KillAsync(keys[0]);
        _ = (await host.GetAsync("/api/recover/127.0.0.1/3306")).Ok;

        await UntilAsync(() => proxy.Runtime.StartsWith("10:127.2 20:", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("UPDATE runtime_mysql_servers SET weight = 0", "has weight 0", true)]
    [InlineData("UPDATE runtime_mysql_servers SET status = 'SHUNNED' WHERE hostgroup_id = 10", "is shunned", true)]
    [InlineData("UPDATE runtime_mysql_servers SET status = 'OFFLINE_SOFT' WHERE hostgroup_id = 10", "is offline", true)]
    [InlineData(
        "INSERT INTO runtime_mysql_replication_hostgroups VALUES (10, 20)",
        "mysql_replication_hostgroups",
        false
    )]
    [InlineData("INSERT INTO runtime_proxysql_servers VALUES ('a', 6032), ('b', 6032)", "has 2 nodes", false)]
    [InlineData("INSERT INTO mysql_servers (hostgroup_id, hostname) VALUES (99, 'staged')", "are not loaded", false)]
    [InlineData("SELECT 1", "mysql-auto_increment_delay_multiplex", false)]
    public async Task What_works_against_its_clients_is_reported(string change, string expected, bool hasNoWriter)
    {
        await using var proxy = new ProxySqlAdminServer();
        await using var host = await HostAsync(proxy.Key);
        await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;

        proxy.Answer(change);
        await host.Service<RouterWatch>().RunAsync(force: true, ApiHost.Cancellation);

        var status = (await host.Store.Routes.ListAsync(ApiHost.Cancellation))[0].Routers[0];
        Assert.Contains(expected, status.Problem + status.Warning, StringComparison.Ordinal);
        Assert.Equal(hasNoWriter, status.HasNoWriter);
    }

    [Theory]
    [InlineData("Can''t connect to server (110)", "127.0.0.3:3306")]
    [InlineData("Access denied for user ''monitor''", "127.0.0.2:3306")]
    public async Task A_switchover_avoids_a_server_that_the_monitor_has_not_reached(string error, string successor)
    {
        await using var proxy = new ProxySqlAdminServer();
        await using var host = await HostAsync(proxy.Key);
        var keys = await AddAsync(host);
        _ = (await host.GetAsync("/api/submit-masters-to-kv-stores/")).Ok;
        proxy.Answer(
            $"INSERT INTO monitor.mysql_server_ping_log VALUES ('127.0.0.2', 3306, '{error}'), ('127.0.0.3', 3306, NULL)"
        );

        await host.PostAsync("/api/v2/clusters/shop/takeover?wait=60", """{"auto":true}""");

        Assert.Equal(successor, keys.Single(key => !host.Fleet[key].IsReadOnly).ToString());
    }

    private static InstanceKey Key(string host) => new(DatabaseEngine.MySql, host, 3306);

    private static Task<ApiHost> HostAsync(
        InstanceKey proxy,
        WebhookEndpoint? webhook = null,
        ITableStore? tables = null
    )
    {
        var settings = Recipe.Read("proxysql.json", new Dictionary<string, string> { ["10.0.0.8:6032"] = $"{proxy}" });
        var admins = JsonSerializer.Deserialize<Ham4DbOptions>(settings)!.ProxySQLAdmins;
        return ApiHost.StartAsync(
            options => options with { ProxySQLAdmins = admins, Webhooks = webhook is null ? [] : [webhook] },
            tables: tables
        );
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!condition())
        {
            Assert.False(limit.IsCancellationRequested, "It did not come to that.");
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
}
