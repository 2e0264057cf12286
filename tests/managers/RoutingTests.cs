using System.Data.Common;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Managers.Tests;

/// <summary>Runs the recipes of the routing page with real routers, servers and a manager process.</summary>
public sealed class RoutingTests
{
    private const string Long = "Set HAM4DB_ALL_TESTS=1 to run it.";
    private const int Kill = 9;
    private const int Budget = 20_000;

    public static bool RunsAll => Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [LongFact]
    public async Task A_switchover_through_PgBouncer_fails_no_request()
    {
        await using var cluster = Create("pgbouncer");
        await cluster.StartAsync("postgresql");
        await using var application = cluster.StartApplication();
        await cluster.UntilItCommitsAsync(application);
        await cluster.SwitchAsync(cluster.Servers[1], Budget);
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[1]);
        await cluster.UntilItCommitsAsync(application);
        Assert.Empty(application.Errors);
        Assert.Equal(0, await application.CountLostAsync(cluster.Servers[1], Cancellation));

        var hosts = cluster
            .Servers.Index()
            .ToDictionary(server => $"db{server.Index + 1}:5432", server => $"{server.Item.Host}:{server.Item.Port}");
        var reached = await Psql.RunAsync(
            Recipe.Read("libpq.txt", hosts).Trim(),
            PostgreSqlAccounts.AppPassword,
            "SHOW port",
            Cancellation
        );
        Assert.Equal($"port|{cluster.Servers[1].Port}", reached);

        await cluster.Router.RestartAsync(Cancellation);
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[1]);
    }

    [Fact]
    public Task HAProxy_follows_a_switchover_and_needs_no_manager() => FollowAsync("haproxy");

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public Task The_agent_check_follows_a_switchover_and_needs_no_manager() => FollowAsync("haproxy-agent");

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task PgBouncer_is_released_after_a_manager_was_killed_in_the_hold()
    {
        await using var cluster = Create("pgbouncer");
        await cluster.StartAsync("postgresql");
        await using var application = cluster.StartApplication();
        await TakeManagerAwayAsync(cluster, application);
        await using (await BeginReadingAsync(cluster))
        {
            var switching = cluster.SwitchAsync(cluster.Servers[1], 3 * Budget);
            await cluster.UntilAsync("PgBouncer is paused", () => IsPausedAsync(cluster));
            await cluster.StopManagerAsync(ServerLauncher.SignalKill);
            await Assert.ThrowsAsync<HttpRequestException>(() => switching);
        }

        await cluster.StartManagerAsync();
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[1]);
        await cluster.UntilItCommitsAsync(application);
        Assert.Empty(application.Errors);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task PgBouncer_is_released_after_an_undo_and_an_operators_pause_stays()
    {
        await using var cluster = Create("pgbouncer");
        await cluster.StartAsync("postgresql");
        await cluster.Router.AskAsync("PAUSE shop", Cancellation);
        await UntilReportedAsync(cluster, "it is paused");
        Assert.True(await IsPausedAsync(cluster));
        await cluster.Router.AskAsync("RESUME shop", Cancellation);

        await using var application = cluster.StartApplication();
        Task<string> switching;
        await using (await BeginReadingAsync(cluster))
        {
            switching = cluster.SwitchAsync(cluster.Servers[1], 6 * Budget);
            await cluster.UntilAsync("PgBouncer is paused", () => IsPausedAsync(cluster));
            cluster.Servers[1].Kill();
        }

        Assert.Contains("was undone", await switching, StringComparison.Ordinal);
        await cluster.UntilItCommitsAsync(application);
        Assert.Empty(application.Errors);
    }

    [
        Theory(Skip = Long, SkipUnless = nameof(RunsAll)),
        InlineData("pgbouncer", "postgresql"),
        InlineData("haproxy", "mariadb")
    ]
    public async Task A_failover_closes_connections_to_a_hung_primary(string recipe, string engine)
    {
        await using var cluster = Create(recipe);
        await cluster.StartAsync(engine, settings =>
        {
            if (settings["PgBouncerAdmins"]?[0] is { } admin)
            {
                admin["ConfigFile"] = "";
                admin["DatabasesFile"] = Path.Combine(cluster.Router.Folder, "pgbouncer.ini");
            }
        });
        await using var application = cluster.StartApplication();
        await cluster.UntilItCommitsAsync(application);
        var began = RunClock.Now;
        cluster.Servers[0].Hang();
        await cluster.UntilItCommitsAsync(application);
        Assert.InRange(application.GapSince(began).TotalSeconds, 1, 50);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_frozen_router_is_a_finding_and_catches_up_when_it_wakes()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");
        cluster.Router.Signal(ServerLauncher.SignalStop);
        Assert.Contains(
            "\"succeeded\"",
            await cluster.SwitchAsync(cluster.Servers[1], Budget),
            StringComparison.Ordinal
        );
        await cluster.UntilAsync("the router is reported", IsReportedAsync);
        cluster.Router.Signal(ServerLauncher.SignalContinue);
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[1]);
        await cluster.UntilAsync("the report ends", async () => !await IsReportedAsync());

        // With its state file, HAProxy restarts without a manager.
        await cluster.StopManagerAsync(ServerLauncher.SignalKill);
        var state = await cluster.Router.AskAsync("show servers state", Cancellation);
        await File.WriteAllTextAsync(Path.Combine(cluster.Router.Folder, "state"), state, Cancellation);
        await cluster.Router.RestartAsync(Cancellation);
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[1]);

        async Task<bool> IsReportedAsync() =>
            (await cluster.GetAsync(cluster.ClusterPath)).Contains("router-problem", StringComparison.Ordinal);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task HAProxy_gets_its_drained_writer_back_and_loses_a_reader_from_outside()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");
        await cluster.Router.AskAsync("set server shop-primary/db1 state drain", Cancellation);
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[0]);

        var added = await cluster.Router.AskAsync(
            "add server shop-replicas/outside 127.0.0.1:1; enable server shop-replicas/outside",
            Cancellation
        );
        Assert.Equal("New server registered.", added.Trim());
        await cluster.UntilAsync("the outside server is stopped", async () =>
        {
            var states = await cluster.Router.AskAsync("show servers state shop-replicas", Cancellation);
            return states.Contains("outside 127.0.0.1 0 ", StringComparison.Ordinal);
        });
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_switchover_is_refused_while_a_router_rejects_the_manager()
    {
        await using var cluster = Create("pgbouncer");
        await cluster.StartAsync("postgresql");
        await File.WriteAllTextAsync(Path.Combine(cluster.Router.Folder, "userlist.txt"), "", Cancellation);
        await cluster.Router.RestartAsync(Cancellation);
        await AssertRefusedAsync(cluster, "authentication failed");
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_switchover_is_refused_if_PgBouncer_could_not_follow()
    {
        await using var cluster = Create("pgbouncer");
        var file = Path.Combine(cluster.Router.Folder, "pgbouncer.ini");
        await cluster.StartAsync("postgresql", settings =>
        {
            var admin = settings["PgBouncerAdmins"]![0]!;
            admin["ConfigFile"] = "";
            admin["DatabasesFile"] = file;
        });
        File.Copy(file, file + ".included");
        await File.WriteAllTextAsync(file, $"%include {file}.included\n", Cancellation);
        await AssertRefusedAsync(cluster, "has no entry for database shop");

        await ReconfigureAsync(cluster, "common.ini", "admin_users", "stats_users");
        await AssertRefusedAsync(cluster, "admin_users");
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_switchover_is_refused_if_HAProxy_could_not_follow()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");
        await cluster.Router.AskAsync("set server shop-primary/db1 health down", Cancellation);
        await UntilReportedAsync(cluster, "shop-primary/db1 is down");

        await cluster.Router.AskAsync("set server shop-primary/db2 weight 0", Cancellation);
        await AssertRefusedAsync(cluster, "shop-primary/db2 has weight 0");

        await ReconfigureAsync(cluster, "haproxy.cfg", "level admin", "level operator");
        await AssertRefusedAsync(cluster, "needs level admin");
    }

    [Fact]
    public async Task A_primary_that_HAProxy_cannot_reach_is_down_for_its_clients()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");

        // No interface has this address, so every connection fails before it leaves the host.
        await ReconfigureAsync(cluster, "haproxy.cfg", "retries 0", "retries 0\n  source 192.0.2.1");
        await using var application = cluster.StartApplication();

        await UntilReportedAsync(cluster, "it cannot connect to");
        Assert.Contains("\"down\"", await cluster.GetAsync(cluster.ClusterPath), StringComparison.Ordinal);
    }

    [Fact]
    public async Task PgBouncer_shows_which_servers_it_cannot_reach()
    {
        await using var cluster = Create("pgbouncer");
        await cluster.StartAsync("postgresql");
        var tests = cluster.Servers.Select(
            (server, index) =>
                $"ham4db-test-{index} = host={server.Host} port={server.Port} dbname={(index == 1 ? "missing" : "postgres")} "
                + $"user={PostgreSqlAccounts.ManagerUser} password={PostgreSqlAccounts.ManagerPassword}\n"
        );
        await UntilCheckSaysAsync(cluster, "Add a test database");
        await ReconfigureAsync(cluster, "common.ini", "[pgbouncer]", $"[databases]\n{string.Concat(tests)}[pgbouncer]");
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[0]);
        Assert.DoesNotContain("cannot test", await CheckAsync(cluster), StringComparison.Ordinal);

        Assert.Contains(
            "cannot connect",
            await cluster.SwitchAsync(cluster.Servers[1], Budget),
            StringComparison.Ordinal
        );
        await cluster.SwitchAsync(cluster.Servers[2], Budget);
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[2]);

        // The servers have no TLS, so every connection fails.
        await ReconfigureAsync(cluster, "common.ini", "pool_mode", "server_tls_sslmode = require\npool_mode");
        await using var application = cluster.StartApplication();

        await UntilReportedAsync(cluster, "it cannot connect to");
        Assert.Contains("\"down\"", await cluster.GetAsync(cluster.ClusterPath), StringComparison.Ordinal);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_global_pause_is_reported_and_ends_with_a_switchover()
    {
        await using var cluster = Create("pgbouncer");
        await cluster.StartAsync("postgresql");
        await using var application = cluster.StartApplication();
        await cluster.UntilItCommitsAsync(application);
        await cluster.Router.AskAsync("PAUSE", Cancellation);
        await UntilReportedAsync(cluster, "it is paused");
        await cluster.SwitchAsync(cluster.Servers[1], Budget);
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[1]);
    }

    [Fact]
    public async Task A_failover_prefers_a_server_that_HAProxy_lists_and_a_missing_primary_is_added()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");
        var (unlisted, listed) = cluster.Servers[1].Port < cluster.Servers[2].Port ? (1, 2) : (2, 1);
        await DeleteAsync(unlisted);
        await UntilReportedAsync(cluster, "which could be promoted");

        cluster.Servers[0].Kill();
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[listed]);

        await cluster.UntilAsync("the new primary is deleted", async () =>
            (await DeleteAsync(listed)).Contains("Server deleted", StringComparison.Ordinal)
        );
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[listed]);

        Task<string> DeleteAsync(int index)
        {
            var server = $"shop-primary/db{index + 1}";
            return cluster.Router.AskAsync(
                $"set server {server} state maint; shutdown sessions server {server}; del server {server}",
                Cancellation
            );
        }
    }

    [Fact]
    public async Task A_server_that_HAProxy_cannot_connect_to_is_not_promoted()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");
        var (cutOff, reached) = cluster.Servers[1].Port < cluster.Servers[2].Port ? (1, 2) : (2, 1);

        // The name identifies the member, as behind NAT, and the server does not listen on the other address.
        var port = cluster.Servers[cutOff].Port;
        await ReconfigureAsync(
            cluster,
            "haproxy.cfg",
            $"server db{cutOff + 1} 127.0.0.1:{port}",
            $"server 127.0.0.1:{port} 127.0.0.2:{port}"
        );
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[0]);
        await cluster.UntilAsync("HAProxy has no finding", async () =>
            !(await cluster.GetAsync(cluster.ClusterPath)).Contains("HAProxy", StringComparison.Ordinal)
        );

        var refusal = await cluster.SwitchAsync(cluster.Servers[cutOff], Budget);
        Assert.Contains($"A router cannot connect to 127.0.0.1:{port}", refusal, StringComparison.Ordinal);

        cluster.Servers[0].Kill();
        await cluster.UntilRoutedAsync(cluster.Router.Port, cluster.Servers[reached]);
    }

    [Fact]
    public async Task The_verdict_names_a_member_that_fails_the_checks_of_HAProxy()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");
        var port = cluster.Servers[2].Port;

        // The name identifies the member, and the server does not listen on the other address.
        await ReconfigureAsync(
            cluster,
            "haproxy.cfg",
            "listen shop-replicas",
            $"backend shop-primary-checks\n  server 127.0.0.1:{port} 127.0.0.2:{port} check\n\nlisten shop-replicas"
        );

        await UntilReportedAsync(cluster, $"cannot connect to 127.0.0.1:{port}");
    }

    [Fact]
    public async Task Check_names_an_HAProxy_that_cannot_test_its_connections()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");
        Assert.DoesNotContain("cannot test", await CheckAsync(cluster), StringComparison.Ordinal);

        await ReconfigureAsync(cluster, "wait.lua", "core.register_cli", "assert");

        await UntilCheckSaysAsync(cluster, "Load the current wait.lua");
    }

    [Fact]
    public async Task A_switchover_that_no_router_follows_says_so()
    {
        await using var cluster = Create("haproxy");
        await cluster.StartAsync("mariadb");
        cluster.Router.Signal(Kill);

        var answer = await cluster.SwitchAsync(cluster.Servers[1], Budget);

        Assert.Contains("No router sends writes to", answer, StringComparison.Ordinal);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_PgBouncer_that_shares_its_port_is_a_finding()
    {
        await using var cluster = Create("pgbouncer");
        await cluster.StartAsync("postgresql");

        await ReconfigureAsync(cluster, "common.ini", "pool_mode", "so_reuseport = 1\npool_mode");

        await UntilReportedAsync(cluster, "so_reuseport is on");
    }

    private static async Task ReconfigureAsync(RoutedCluster cluster, string file, string before, string after)
    {
        var path = Path.Combine(cluster.Router.Folder, file);
        var text = await File.ReadAllTextAsync(path, Cancellation);
        await File.WriteAllTextAsync(path, text.Replace(before, after, StringComparison.Ordinal), Cancellation);
        await cluster.Router.RestartAsync(Cancellation);
    }

    private static Task<string> CheckAsync(RoutedCluster cluster) => cluster.GetAsync($"{cluster.ClusterPath}/check");

    private static Task UntilCheckSaysAsync(RoutedCluster cluster, string text) =>
        cluster.UntilAsync($"the check says '{text}'", async () =>
            (await CheckAsync(cluster)).Contains(text, StringComparison.Ordinal)
        );

    private static async Task AssertRefusedAsync(RoutedCluster cluster, string reason)
    {
        await UntilReportedAsync(cluster, reason);
        var answer = await cluster.SwitchAsync(cluster.Servers[1], Budget);
        Assert.Contains(reason, answer, StringComparison.Ordinal);
        await using var primary = await cluster.Servers[0].ConnectAsync(Cancellation);
        Assert.True(await cluster.Servers[0].IsWritableAsync(primary));
    }

    private static Task UntilReportedAsync(RoutedCluster cluster, string text) =>
        cluster.UntilAsync($"the verdict says '{text}'", async () =>
            (await cluster.GetAsync(cluster.ClusterPath)).Contains(text, StringComparison.Ordinal)
        );

    private static async Task FollowAsync(string recipe)
    {
        await using var cluster = Create(recipe);
        await cluster.StartAsync("mariadb");
        var servers = cluster.Servers;
        await cluster.UntilRoutedAsync(cluster.Router.ReadPort, servers[1], servers[2]);
        await using var application = cluster.StartApplication();
        await TakeManagerAwayAsync(cluster, application);
        await cluster.SwitchAsync(servers[1], Budget);
        await cluster.UntilRoutedAsync(cluster.Router.Port, servers[1]);
        await cluster.UntilItCommitsAsync(application);
        await cluster.UntilRoutedAsync(cluster.Router.ReadPort, servers[0], servers[2]);
        Assert.Equal(0, await application.CountLostAsync(servers[1], Cancellation));
    }

    private static async Task TakeManagerAwayAsync(RoutedCluster cluster, Application application)
    {
        cluster.SignalManager(ServerLauncher.SignalStop);
        await Task.Delay(3000, Cancellation);
        await cluster.UntilItCommitsAsync(application);
        cluster.SignalManager(ServerLauncher.SignalContinue);
        await cluster.StopManagerAsync(ServerLauncher.SignalTerminate);
        await cluster.UntilItCommitsAsync(application);
        await cluster.StartManagerAsync();
        await Task.Delay(2000, Cancellation);
        await cluster.UntilItCommitsAsync(application);
        Assert.Empty(application.Errors);
    }

    // An open transaction keeps the switchover in its hold.
    private static async Task<DbConnection> BeginReadingAsync(RoutedCluster cluster)
    {
        var connection = cluster.Connect(cluster.Router.Port);
        await connection.OpenAsync(Cancellation);
        await using var command = connection.CreateCommand();
        command.CommandText = "BEGIN READ ONLY";
        await command.ExecuteNonQueryAsync(Cancellation);
        return connection;
    }

    private static async Task<bool> IsPausedAsync(RoutedCluster cluster) =>
        (await cluster.Router.AskAsync("SHOW DATABASES", Cancellation)).Contains("paused|1", StringComparison.Ordinal);

    internal static RoutedCluster Create(string recipe) => new(["dotnet", ManagerProgram.Path], recipe, Cancellation);
}
