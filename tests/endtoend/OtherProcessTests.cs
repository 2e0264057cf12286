using System.Text.Json;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Topologies;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>A process that never saw the cluster does what the monitoring process would.</summary>
public sealed class OtherProcessTests
{
    private static readonly TopologyOptions Servers = new() { Layout = TopologyLayout.ThreeNodes, SemiSync = false };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_hung_primary_is_fenced_as_it_wakes_and_its_events_move()
    {
        await using var fleet = await Fleet.StartAsync(Servers, WatchedApp.WithWorker, Cancelled);
        var old = fleet.Topology.Primary;
        const string Schedule = "ON SCHEDULE EVERY 1 HOUR";
        await old.ExecuteAsync(
            $"GRANT EVENT, SET USER ON *.* TO '{fleet.Topology.ManagerUser}'@'%'; CREATE DATABASE jobs; "
                + $"CREATE EVENT jobs.active {Schedule} DO DO 1; CREATE EVENT jobs.paused {Schedule} DISABLE DO DO 1",
            Cancelled
        );
        await fleet.RestartHostAsync();
        await fleet.WaitForAsync("the events are stored", async () =>
            (await fleet.MembersAsync()).Any(member => member.Snapshot.ScheduledEvents is { Count: 2 })
        );
        await fleet.AssertNoRecoveryAsync(TimeSpan.FromSeconds(2));

        old.Hang();
        var recovery = await fleet.WaitForRecoveryAsync(TimeSpan.FromSeconds(60));
        await fleet.AssertSucceededUnfencedAsync(recovery);
        const string Enabled =
            "SELECT GROUP_CONCAT(event_name) FROM information_schema.events WHERE status = 'ENABLED'";
        Assert.Equal("active", await fleet.Server(recovery.Successor!.Value).QueryAsync<string>(Enabled, Cancelled));

        // With no manager left, only a request that already waits in the server's socket can fence it.
        await Task.Delay(TimeSpan.FromSeconds(2), Cancelled);
        await fleet.StopHostAsync();
        old.Resume();
        await fleet.WaitForAsync("it is read-only", async () =>
            await old.QueryAsync<string>("SELECT @@global.read_only", Cancelled) is "1" or "ON"
        );
    }

    [Fact]
    public async Task Charts_metrics_and_alerts_work_there()
    {
        await using var fleet = await Fleet.StartAsync(Servers, WatchedApp.WithWorker, Cancelled);
        await fleet.RestartHostAsync(options => options with { InstancePollSeconds = 3600 });
        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.WorkerAddress}/") };
        var replica = fleet.Key(1);

        await fleet.WaitForAsync("the worker has the chart", async () =>
        {
            var chart = await http.GetFromJsonAsync<JsonElement>($"api/v2/instances/{replica}/measurements", Cancelled);
            return chart.GetProperty("points").GetArrayLength() > 0;
        });
        Assert.Matches($"ham4db_instance_lag_seconds.*{replica}", await http.GetStringAsync("metrics", Cancelled));

        var probes = fleet.Services.GetRequiredService<ProbeMeasurements>();
        int CountProbes(int seconds) => probes.Since(TimeSpan.FromSeconds(seconds)).Count(p => p.Instance == replica);
        await fleet.WaitForAsync("the monitor is idle", () => Task.FromResult(CountProbes(seconds: 2) == 0));
        var before = CountProbes(seconds: 600);
        var alert = new { status = "firing", labels = new { alertname = "Lag", instance = replica.ToString() } };
        using var answer = await http.PostAsJsonAsync(
            "api/v2/alerts/prometheus",
            new { version = "4", alerts = new[] { alert } },
            Cancelled
        );
        answer.EnsureSuccessStatusCode();
        await fleet.WaitForAsync("the monitor probes", () => Task.FromResult(CountProbes(seconds: 600) > before));
    }
}
