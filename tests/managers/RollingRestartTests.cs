using System.Text.Json.Nodes;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Managers.Tests;

/// <summary>Runs the command against real servers, agents and routers.</summary>
public sealed class RollingRestartTests
{
    private const string Command = "rolling-restart";
    private const string Long = "Set HAM4DB_ALL_TESTS=1 to run it.";

    public static bool RunsAll => RoutingTests.RunsAll;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_server_is_patched_while_it_is_down_and_PgBouncer_fails_no_write()
    {
        await using var cluster = RoutingTests.Create("pgbouncer");
        await StartAsync(cluster, "postgresql");
        await using var application = cluster.StartApplication();
        await cluster.UntilItCommitsAsync(application);

        Assert.Contains("18/18", await cluster.RunAsync(Command, "--dry-run"), StringComparison.Ordinal);
        await cluster.RunAsync(Command);

        await AssertRestartedAsync(cluster, application);
        Assert.Empty(application.Errors);

        await cluster.RunAsync("desired", "--acknowledgers", "2");
        await cluster.UntilAsync("a restart that would block commits is refused", async () =>
        {
            var refusal = await Assert.ThrowsAsync<TopologyException>(() => cluster.RunAsync(Command, "--dry-run"));
            return refusal.Message.Contains("only 1 would acknowledge", StringComparison.Ordinal);
        });
    }

    [LongFact]
    public async Task A_restart_stops_at_a_failed_hook()
    {
        await using var cluster = RoutingTests.Create("haproxy");
        await StartAsync(cluster, "mariadb", "echo no such package; false");

        var failure = await Assert.ThrowsAsync<TopologyException>(() => cluster.RunAsync(Command));

        Assert.Contains("no such package", failure.Message, StringComparison.Ordinal);
        Assert.Single(cluster.Servers.Cast<DatabaseServer>(), server => !server.IsRunning);
        Assert.Same(cluster.Servers[0], await cluster.FindWriterAsync());
        await cluster.UntilAsync("the stopped server is reported", async () =>
            (await cluster.GetAsync(cluster.ClusterPath)).Contains("replica-unreachable", StringComparison.Ordinal)
        );
        var refusal = await Assert.ThrowsAsync<TopologyException>(() => cluster.RunAsync(Command));
        Assert.Contains("cannot be reached", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_cancellation_brings_the_current_server_back_and_stops_no_other()
    {
        await using var cluster = RoutingTests.Create("haproxy");
        await StartAsync(cluster, "mariadb", $"until [ -e {JournalOf(cluster)}.go ]; do sleep 0.1; done");
        var following = cluster.RunAsync(Command);
        await cluster.UntilAsync("the hook runs", () => Task.FromResult(File.Exists(JournalOf(cluster))));

        var stopped = cluster.Servers.Cast<DatabaseServer>().Single(server => !server.IsRunning);
        await cluster.GetAsync($"begin-downtime/{stopped.Host}/{stopped.Port}/operator/new-disk/1h");
        await cluster.RunAsync(Command, "--cancel");
        await File.WriteAllTextAsync(JournalOf(cluster) + ".go", "", Cancellation);

        Assert.Contains(
            "canceled",
            (await Assert.ThrowsAsync<TopologyException>(() => following)).Message,
            StringComparison.Ordinal
        );
        Assert.Contains("new-disk", await cluster.GetAsync("downtimed"), StringComparison.Ordinal);
        Assert.Single(File.ReadLines(JournalOf(cluster)));
        Assert.All(cluster.Servers.Cast<DatabaseServer>(), server => Assert.True(server.IsRunning));
    }

    [Theory(Skip = Long, SkipUnless = nameof(RunsAll))]
    [InlineData("mariadb"), InlineData("mysql"), InlineData("postgresql")]
    public async Task A_restart_resumes_when_the_manager_and_the_agents_are_killed_in_its_steps(string engine)
    {
        await using var cluster = RoutingTests.Create("haproxy");
        await StartAsync(cluster, engine, "sleep 1");
        await using var application = cluster.StartApplication();
        var following = cluster.RunAsync(Command);

        // The first replica's turn, the switchover, and the old primary's stop.
        foreach (var step in new[] { 1, 2, 3, 4, 5, 11, 13 })
        {
            await UntilStepAsync(cluster, step);
            await cluster.StopManagerAsync(ServerLauncher.SignalKill);
            await cluster.Agents.RestartAsync();
            await cluster.StartManagerAsync();
        }

        await Task.WhenAny(following);
        await cluster.RunAsync(Command, "--status");
        await AssertRestartedAsync(cluster, application);
    }

    private static string JournalOf(RoutedCluster cluster) => Path.Combine(cluster.Router.Folder, "patched");

    private static async Task StartAsync(RoutedCluster cluster, string engine, string hook = "true")
    {
        await cluster.StartAsync(engine, settings =>
        {
            var patch =
                $"! (: </dev/tcp/$ORC_FAILED_HOST/$ORC_FAILED_PORT) && echo $ORC_FAILED_PORT >>{JournalOf(cluster)}";
            settings["RunProcessHooks"] = true;
            settings["RollingRestartProcesses"] = new JsonArray(patch, hook);
            settings["RollingRestartTimeoutSeconds"] = 60;
            settings["SwitchoverBudgetMilliseconds"] = 20_000;
        });
        await cluster.StartAgentsAsync();

        // Right after the agents have registered, "healthy" is still the verdict on a cluster without them.
        await cluster.UntilAsync("the verdict includes the agents", async () =>
            await cluster.GetAsync(cluster.ClusterPath) is var verdict
            && verdict.Contains("\"healthy\"", StringComparison.Ordinal)
            && !verdict.Contains("\"no-agent\"", StringComparison.Ordinal)
            && !verdict.Contains("\"agent-unanswered\"", StringComparison.Ordinal)
        );
    }

    private static async Task UntilStepAsync(RoutedCluster cluster, int step)
    {
        await cluster.UntilAsync("the restart is known", async () => await ReadAsync() is not null);
        for (var restart = await ReadAsync(); (int)restart!["completed"]! < step; restart = await ReadAsync())
        {
            Assert.True((string?)restart["state"] == "running", restart.ToJsonString());
            await Task.Delay(50, Cancellation);
        }

        async Task<JsonNode?> ReadAsync() => JsonNode.Parse(await cluster.GetAsync($"{cluster.ClusterPath}/{Command}"));
    }

    private static async Task AssertRestartedAsync(RoutedCluster cluster, Application application)
    {
        var replicas = cluster.Servers.Skip(1).Select(server => server.Port).Order();
        Assert.Equal(
            [.. replicas, cluster.Servers[0].Port],
            File.ReadLines(JournalOf(cluster)).Select(int.Parse).Distinct()
        );
        Assert.NotSame(cluster.Servers[0], await cluster.FindWriterAsync());
        await cluster.UntilItCommitsAsync(application);
        await application.DisposeAsync();
        foreach (var server in cluster.Servers)
        {
            await cluster.UntilAsync($"{server.Port} has every row", async () =>
                await application.CountLostAsync(server, Cancellation) == 0
            );
        }
    }
}
