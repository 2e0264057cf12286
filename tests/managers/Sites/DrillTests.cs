using System.Text.Json;
using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Sites;

/// <summary>Drills and scheduled work on real servers, under writes.</summary>
public sealed class DrillTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("postgresql", "kill")]
    [LongData("postgresql", "isolate")]
    [LongData("mariadb", "kill")]
    [LongData("mariadb", "isolate")]
    public async Task A_drill_replaces_the_primary_and_switches_back(string engine, string fault)
    {
        await using var lab = await SiteLab.StartAsync(engine, far: 0);
        await AwaitReadyAsync(lab);
        Assert.Equal(0, (await lab.GetAsync("jobs")).GetArrayLength());

        var report = await lab.Manager.RunAsync("drill", lab.Name, "--fault", fault, "--switch-back", "--confirm");

        TestContext.Current.TestOutputHelper!.WriteLine(report);
        Assert.Contains("No acknowledged commit was lost", report, StringComparison.Ordinal);
        Assert.Equal(0, await lab.AwaitWritesAsync());
        Assert.Contains(lab.Writer.Acknowledged, write => write.Host != lab.Servers[0].Host);
        await lab.AwaitAcknowledgersAsync(0, 2, 3);
        await lab.Writer.StopAsync();
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[0], Token));
        Assert.Contains("last drill", $"{await lab.GetAsync("check?login=false")}", StringComparison.Ordinal);
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task The_agent_undoes_the_fault_when_the_manager_dies(string engine)
    {
        await using var lab = await SiteLab.StartAsync(engine, far: 0);
        await AwaitReadyAsync(lab);
        var order = new { kind = "drill", confirm = true };
        Assert.StartsWith(
            "200",
            await lab.Manager.PostAsync($"api/v2/clusters/{lab.Name}/jobs", order),
            StringComparison.Ordinal
        );
        while (await ListensAsync(lab.Servers[0]))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Token);
        }

        lab.Manager.Kill();
        await lab.Cluster.WaitAsync("the restart of the primary", () => ListensAsync(lab.Servers[0]));
        await lab.Manager.StartAsync();

        var primary = await lab.AwaitWritesAsync();
        await lab.Writer.StopAsync();
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token));
    }

    [LongFact]
    public async Task A_drill_whose_primary_returns_does_not_wait_for_another_failure()
    {
        await using var lab = await SiteLab.StartAsync("postgresql", far: 0);
        await lab.Manager.PostAsync(
            $"api/v2/clusters/{lab.Name}/jobs",
            new
            {
                kind = "drill",
                fault = "isolate",
                confirm = true,
            }
        );
        await lab.Cluster.WaitAsync("the fault", () => MentionsAsync("Waiting for the failover"));

        lab.Manager.Kill();
        await Task.Delay(TimeSpan.FromSeconds(45), TimeProvider.System, Token);
        await lab.Manager.StartAsync();

        await lab.Cluster.WaitAsync("the end of the drill", () => MentionsAsync("returned before it was replaced"));
        Assert.Equal(0, await lab.AwaitWritesAsync());

        async Task<bool> MentionsAsync(string text) =>
            $"{await lab.GetAsync("jobs")}".Contains(text, StringComparison.Ordinal);
    }

    [LongFact]
    public async Task Scheduled_work_survives_a_restart_of_the_manager_unless_it_is_canceled()
    {
        await using var lab = await SiteLab.StartAsync("mariadb", far: 0);
        var at = TimeProvider
            .System.GetUtcNow()
            .AddSeconds(20)
            .ToString("yyyy-MM-dd'T'HH:mm:ssK", System.Globalization.CultureInfo.InvariantCulture);
        await lab.Manager.RunAsync("schedule", "rolling-restart", lab.Name, "--at", at);
        var restart = (await lab.GetAsync("jobs"))[0].GetProperty("uid").GetString()!;
        await lab.Manager.RunAsync("schedule", "cancel", lab.Name, restart);
        await lab.Manager.RunAsync("schedule", "switchover", lab.Name, "--to", lab.Address(2), "--at", at);

        lab.Manager.Kill();
        await lab.Manager.StartAsync();

        await lab.Cluster.WaitAsync("the switchover", async () =>
            await lab.GetAsync("jobs") is { ValueKind: JsonValueKind.Array } jobs
            && jobs.EnumerateArray()
                .Select(job => $"{job.GetProperty("state")}")
                .Order(StringComparer.Ordinal)
                .SequenceEqual(["canceled", "succeeded"], StringComparer.Ordinal)
        );
        Assert.Equal(2, await lab.AwaitWritesAsync());
        await lab.AwaitAcknowledgersAsync(2, 0, 1, 3);
    }

    // The placement begins a new term, and a drill is refused until every replica has its new link. This changes nothing.
    private static Task AwaitReadyAsync(SiteLab lab) =>
        lab.Cluster.WaitAsync("a drill that only needs --confirm", async () =>
        {
            var refusal = await Assert.ThrowsAsync<TopologyException>(() => lab.Manager.RunAsync("drill", lab.Name));
            TestContext.Current.TestOutputHelper!.WriteLine(refusal.Message);
            return refusal.Message.Contains("Repeat the command with --confirm", StringComparison.Ordinal);
        });

    private static async Task<bool> ListensAsync(IDatabaseServer server)
    {
        using var client = new System.Net.Sockets.TcpClient();
        try
        {
            await client.ConnectAsync(server.Host, server.Port, Token);
            return true;
        }
        catch (System.Net.Sockets.SocketException)
        {
            return false;
        }
    }
}
