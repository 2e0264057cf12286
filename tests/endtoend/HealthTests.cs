using System.Text.Json;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>The health verdict and the readiness check on real servers.</summary>
public sealed class HealthTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(ServerFlavor.MariaDb), InlineData(ServerFlavor.MySql)]
    public async Task The_check_finds_a_missing_privilege_and_a_missing_login_and_its_fix_works(ServerFlavor flavor)
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Flavor = flavor, Layout = TopologyLayout.ThreeNodes },
            cancellationToken: Cancelled
        );
        using var api = new FleetApi(fleet);
        Assert.Empty(await FailuresAsync(fleet, api));

        await ChangeAccountAsync(fleet.Server(1), "REVOKE RELOAD ON *.* FROM 'ham4db'@'%'");
        var missing = Assert.Single(await FailuresAsync(fleet, api));
        Assert.Equal(
            $"The manager lacks privileges on {fleet.Key(1)}.",
            missing.GetProperty("description").GetString()
        );
        await ChangeAccountAsync(fleet.Server(1), missing.GetProperty("fix").GetString()!);
        Assert.Empty(await FailuresAsync(fleet, api));

        var account = $"'{fleet.Topology.ReplicationUser}'@'%'";
        await ChangeAccountAsync(fleet.Server(2), $"ALTER USER {account} IDENTIFIED BY 'another'");
        var refused = Assert.Single(await FailuresAsync(fleet, api));
        await ChangeAccountAsync(
            fleet.Server(2),
            $"ALTER USER {account} IDENTIFIED BY '{fleet.Topology.ReplicationPassword}'"
        );
        Assert.Equal(
            $"The replication account cannot log in to {fleet.Key(2)}: access was denied.",
            refused.GetProperty("description").GetString()
        );
    }

    [Fact]
    public async Task A_diverged_former_primary_is_reported_after_the_recovery_is_acknowledged()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes, SemiSync = false },
            cancellationToken: Cancelled
        );
        using var api = new FleetApi(fleet);
        await WaitForAsync(fleet, api, "healthy");
        var old = fleet.Topology.Primary;

        old.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        await fleet.AcknowledgeAsync();
        await WaitForAsync(fleet, api, "degraded former-primary-down");
        Assert.Contains(fleet.Log.All, line =>
            line.Contains($"{recovery.Successor} is the new primary. Data loss: possible.", StringComparison.Ordinal)
        );

        await fleet.EndHostAsync();
        await old.RestartAsync(readOnly: false, Cancelled);
        await old.ExecuteAsync("INSERT INTO ham4db_demo.writes (id, token) VALUES (1, 'alone')", Cancelled);
        await fleet.StartHostAsync(Cancelled);

        await WaitForAsync(fleet, api, "degraded former-primary-diverged");
        using var http = new HttpClient();
        var metrics = await http.GetStringAsync($"http://{fleet.Options.ListenAddress}/metrics", Cancelled);
        var series = metrics
            .Split('\n')
            .Where(line => line.StartsWith("ham4db_cluster_health_reason{", StringComparison.Ordinal));
        Assert.EndsWith("code=\"former-primary-diverged\"} 1", Assert.Single(series), StringComparison.Ordinal);
    }

    private static Task WaitForAsync(Fleet fleet, FleetApi api, string verdict) =>
        fleet.WaitForAsync($"the verdict is '{verdict}'", async () =>
        {
            var health = (await api.ReadAsync($"v2/clusters/{fleet.ClusterId}"))
                .GetProperty("cluster")
                .GetProperty("health");
            var codes = health.GetProperty("reasons").EnumerateArray().Select(reason => reason.GetProperty("code"));
            return string.Join(' ', codes.Prepend(health.GetProperty("state"))) == verdict;
        });

    private static async Task<List<JsonElement>> FailuresAsync(Fleet fleet, FleetApi api)
    {
        var check = await api.ReadAsync($"v2/clusters/{fleet.ClusterId}/check");
        return
        [
            .. check
                .GetProperty("lines")
                .EnumerateArray()
                .Where(line => line.GetProperty("status").GetString() == "fail"),
        ];
    }

    private static Task ChangeAccountAsync(DatabaseServer replica, string statement)
    {
        var mode = replica.Flavor == ServerFlavor.MariaDb ? "read_only" : "super_read_only";
        return replica.ExecuteAsync(
            $"SET sql_log_bin = 0; SET GLOBAL {mode} = OFF; {statement.TrimEnd(';')}; SET GLOBAL {mode} = ON",
            Cancelled
        );
    }
}
