using System.Text.Json;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>What operators and webhooks learn about a cluster that is not as it should be.</summary>
public sealed class ReportingTests
{
    private static readonly TopologyOptions TwoServers = new() { Layout = new TopologyLayout([-1, 0]) };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_webhook_is_told_when_the_verdict_changes_and_desired_names_the_difference()
    {
        using var inbox = new Inbox();
        var webhook = new WebhookEndpoint
        {
            Name = "pager",
            Url = inbox.Address + "pager",
            Events = ["health-changed"],
        };
        await using var fleet = await Fleet.StartAsync(
            TwoServers,
            options => options with { InstancePollSeconds = 1, Webhooks = [webhook] },
            Cancelled
        );
        await fleet.WaitForDesiredAsync("it has an acknowledger", desired => desired.Durability.Acknowledgers == 1);

        await fleet.Server(1).ExecuteAsync("STOP SLAVE", Cancelled);

        await fleet.WaitForAsync("the webhook is told", () => Task.FromResult(LastVerdict(inbox) == "down"));
        var shown = await RunAsync(fleet, "desired", $"{fleet.Key(0)}");
        Assert.Contains("Acknowledgers: 1; when too few: block", shown, StringComparison.Ordinal);

        await RunAsync(fleet, "desired", $"{fleet.Key(0)}", "--when-too-few", "degrade");

        await fleet.WaitForAsync("commits no longer wait", () =>
            fleet.Server(0).QueryAsync<bool>("SELECT NOT @@rpl_semi_sync_master_enabled", Cancelled)
        );
        await fleet.WaitForAsync("the webhook is told again", () => Task.FromResult(LastVerdict(inbox) != "down"));
        Assert.NotEqual("healthy", LastVerdict(inbox));
    }

    [Fact]
    public async Task Status_names_a_seed_that_cannot_be_discovered()
    {
        var unused = $"127.0.0.1:{FreePorts.Choose()}";
        await using var fleet = await Fleet.StartAsync(
            TwoServers,
            options => options with { DiscoverySeeds = [.. options.DiscoverySeeds, unused] },
            Cancelled
        );

        var expected = $"1 seed could not be discovered\n  {unused}: ";
        await fleet.WaitForAsync("status names the seed", async () =>
            (await RunAsync(fleet, "status")).Contains(expected, StringComparison.Ordinal)
        );
    }

    private static Task<string> RunAsync(Fleet fleet, params string[] command) =>
        Commands.RunAsync([.. command, "--api", $"http://{fleet.Options.ListenAddress}"]);

    private static string? LastVerdict(Inbox inbox)
    {
        using var body = JsonDocument.Parse(inbox.Find("pager") ?? "{}");
        return body.RootElement.TryGetProperty("data", out var data) ? data.GetProperty("health").GetString() : null;
    }
}
