using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>The health verdict and the readiness check on PostgreSQL.</summary>
public sealed class HealthTests
{
    private static readonly PostgreSqlTopologyOptions Servers = new() { Layout = TopologyLayout.ThreeNodes };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_documented_privileges_pass_and_the_fix_for_a_missing_one_works()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Servers,
            o =>
                o with
                {
                    PostgreSQLTopologyUser = DocumentedRights.User,
                    PostgreSQLTopologyPassword = DocumentedRights.Password,
                    PostgreSQLReplicationUser = PostgreSqlAccounts.ReplicationUser,
                    PostgreSQLReplicationPassword = PostgreSqlAccounts.ReplicationPassword,
                },
            DocumentedRights.Statements
        );
        var primary = fleet.Topology.Primary;
        Assert.Equal(["pass", "pass", "pass"], (await LinesAsync(fleet, "replication-login")).Select(StatusOf));
        Assert.Equal(["pass", "pass", "pass"], (await LinesAsync(fleet, "privileges")).Select(StatusOf));

        await primary.ExecuteAsync("REVOKE EXECUTE ON FUNCTION pg_promote(boolean, integer) FROM manager", Cancelled);
        var failed = (await LinesAsync(fleet, "privileges")).First(line => StatusOf(line) == "fail");
        await primary.ExecuteAsync(failed.GetProperty("fix").GetString()!, Cancelled);

        await fleet.WaitForAsync("all pass again", async () =>
            (await LinesAsync(fleet, "privileges")).TrueForAll(line => StatusOf(line) == "pass")
        );
    }

    [Fact]
    public async Task A_primary_that_answers_kept_connections_and_accepts_no_new_ones_is_down()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Servers, o =>
            o with
            {
                HangToleranceMilliseconds = 600_000,
            }
        );
        await fleet.WaitForAsync("it is healthy", async () => await StateAsync(fleet) == "healthy");
        using var postmaster = Process.GetProcessById(fleet.Topology.Primary.Pid!.Value);

        ServerLauncher.Signal(postmaster, ServerLauncher.SignalStop);
        try
        {
            await fleet.WaitForAsync(
                "it is down",
                async () => await StateAsync(fleet) == "down",
                TimeSpan.FromSeconds(90)
            );
        }
        finally
        {
            ServerLauncher.Signal(postmaster, ServerLauncher.SignalContinue);
        }
    }

    [Fact]
    public async Task A_commit_that_a_connected_standby_does_not_acknowledge_makes_the_cluster_down()
    {
        var servers = Servers with { SynchronousStandbyNames = "FIRST 1 (n2, n3)" };
        await using var fleet = await PostgreSqlFleet.StartAsync(servers, o => o with { InstancePollSeconds = 1 });
        var standby = fleet.Node(fleet.Key(1));
        await standby.ExecuteAsync("SELECT pg_wal_replay_pause()", Cancelled);

        var committing = fleet.Topology.Primary.ExecuteAsync(
            "SET synchronous_commit = remote_apply; CREATE TABLE orders (id int)",
            Cancelled
        );
        await fleet.WaitForAsync("it is down", async () => await StateAsync(fleet) == "down");

        await standby.ExecuteAsync("SELECT pg_wal_replay_resume()", Cancelled);
        await committing;
        await fleet.WaitForAsync("it is up", async () => await StateAsync(fleet) != "down");
    }

    [Fact]
    public async Task The_check_notices_that_only_reserved_connections_are_left()
    {
        var servers = Servers with { ExtraSettings = ["max_connections = 100", "superuser_reserved_connections = 99"] };
        await using var fleet = await PostgreSqlFleet.StartAsync(servers);
        Assert.Contains("fail", (await LinesAsync(fleet, "connection")).Select(StatusOf));
    }

    [Fact]
    public async Task A_leftover_list_of_synchronous_standbys_does_not_block_the_successor()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Servers with { Layout = new TopologyLayout([-1, 0]) });
        var standby = fleet.Node(fleet.Key(1));
        await standby.ExecuteAsync("ALTER SYSTEM SET synchronous_standby_names = 'gone'", Cancelled);
        await standby.ExecuteAsync("SELECT pg_reload_conf()", Cancelled);

        fleet.Topology.Primary.Kill();

        Assert.Empty((await fleet.WaitForRecoveryAsync()).Errors);
        await standby.ExecuteAsync("CREATE TABLE orders (id int)", Cancelled);
    }

    [Fact]
    public async Task The_check_lists_what_a_failover_or_a_restart_would_change()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Servers,
            o =>
                o with
                {
                    PostgreSQLTopologyUser = DocumentedRights.User,
                    PostgreSQLTopologyPassword = DocumentedRights.Password,
                },
            DocumentedRights.Statements
        );
        var before = await ReadSettingsAsync();
        var standby = fleet.Topology.Nodes[1];
        await standby.ExecuteAsync("ALTER SYSTEM SET max_connections = 150", Cancelled);
        await standby.ReconfigureAsync("TimeZone", "Asia/Tokyo");
        await fleet.Topology.Nodes[2].ReconfigureAsync("TimeZone", "Etc/UTC");
        await fleet.Topology.Primary.ReconfigureAsync("TimeZone", "UTC");

        Assert.Equal(
            [
                $"A failover to {fleet.Key(1)} would change TimeZone from 'UTC' to 'Asia/Tokyo'.",
                $"{fleet.Key(1)} needs a restart to apply max_connections.",
            ],
            (await ReadSettingsAsync()).Except(before)
        );

        // A higher limit does no harm.
        await standby.ExecuteAsync("ALTER SYSTEM SET TimeZone = 'UTC'", Cancelled);
        await standby.ExecuteAsync("ALTER SYSTEM SET max_replication_slots = 4", Cancelled);
        await standby.RestartAsync(Cancelled);
        Assert.Equal(
            [$"A failover to {fleet.Key(1)} would change max_replication_slots from '10' to '4'."],
            (await ReadSettingsAsync()).Except(before)
        );

        async Task<List<string>> ReadSettingsAsync() =>
            (await LinesAsync(fleet, "settings")).ConvertAll(line => $"{line.GetProperty("description")}");
    }

    private static string? StatusOf(JsonElement line) => line.GetProperty("status").GetString();

    private static async Task<string?> StateAsync(PostgreSqlFleet fleet) =>
        (await ReadAsync(fleet, "")).GetProperty("cluster").GetProperty("health").GetProperty("state").GetString();

    private static async Task<List<JsonElement>> LinesAsync(PostgreSqlFleet fleet, string topic) =>
        [
            .. (await ReadAsync(fleet, "/check"))
                .GetProperty("lines")
                .EnumerateArray()
                .Where(line => line.GetProperty("topic").GetString() == topic),
        ];

    private static async Task<JsonElement> ReadAsync(PostgreSqlFleet fleet, string path)
    {
        using var http = new HttpClient();
        return await http.GetFromJsonAsync<JsonElement>(
            $"http://{fleet.Options.ListenAddress}/api/v2/clusters/{fleet.ClusterId}{path}",
            Cancelled
        );
    }
}
