using Ham4Db.Core.Planning;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>Sites, drills and scheduled work from the web UI, on real MariaDB servers.</summary>
public sealed class SiteTests(Chromium chromium)
{
    private static readonly LocatorAssertionsToContainTextOptions Patiently = new() { Timeout = 120_000 };

    private static readonly IReadOnlyList<string> Durable =
    [
        "sync-binlog=1",
        "innodb-flush-log-at-trx-commit=1",
        $"loose-rpl-semi-sync-master-timeout={uint.MaxValue}",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [LongFact]
    public async Task Servers_are_placed_at_a_standby_site_and_the_primary_moves_there()
    {
        await using var fleet = await StartAsync(servers: 4);
        await using var visit = await OpenAsync(fleet);
        var (page, sites) = (visit.Page, visit.Page.GetByRole(AriaRole.Region, new() { Name = "Sites" }));
        var dialog = page.GetByRole(AriaRole.Dialog);

        // Of two equal servers, the one with the lower address leads its site.
        var (leader, follower) = fleet.Topology.Servers[2].Port < fleet.Topology.Servers[3].Port ? (2, 3) : (3, 2);
        await visit.ChooseActionAsync("Zones and sites");
        await Assertions.Expect(visit.Confirm("Save this server")).ToBeVisibleAsync();
        Assert.Empty(await Accessibility.CheckAsync(page));
        foreach (var server in new[] { leader, follower })
        {
            await dialog.GetByRole(AriaRole.Combobox).SelectOptionAsync($"{fleet.Key(server)}");
            await dialog.GetByLabel("Site", new() { Exact = true }).FillAsync("dr");
            await visit.Confirm("Save this server").ClickAsync();
            await Assertions.Expect(dialog).ToContainTextAsync("Saved.");
        }

        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(sites).ToContainTextAsync($"Follows the primary through {fleet.Key(leader)}");
        await Assertions.Expect(page.Locator($"[data-instance='{fleet.Key(follower)}']")).ToContainTextAsync("site dr");
        await Assertions
            .Expect(page.Locator($"[data-instance='{fleet.Key(leader)}']"))
            .ToContainTextAsync("intermediate", new() { IgnoreCase = true });
        await visit.PictureAsync("live-sites");

        await visit.ChooseActionAsync("Switch sites");
        await dialog.GetByRole(AriaRole.Textbox).FillAsync("shop");
        await visit.PictureAsync("live-site-switch");
        await visit.Confirm("Switch sites").ClickAsync();

        await Assertions.Expect(dialog).ToContainTextAsync("succeeded", Patiently);
        await Assertions.Expect(sites.Locator("li").First).ToContainTextAsync("dractive");
        Assert.Equal(0, await fleet.Topology.Servers[leader].QueryAsync<int>("SELECT @@read_only", Token));
        Assert.Equal([], visit.Problems);
    }

    [LongFact]
    public async Task Work_is_scheduled_and_canceled_and_a_drill_shows_its_report()
    {
        await using var fleet = await StartAsync(servers: 3);
        var manager = new Uri($"http://{fleet.Options.ListenAddress}");
        await fleet.Topology.Primary.ExecuteAsync($"GRANT SELECT ON mysql.* TO {fleet.Topology.ManagerUser}", Token);
        await Task.WhenAll(fleet.Topology.Servers.Select(ProtectedSettings.AllowVotingAsync));
        await using var first = await MySqlAgent.StartAsync(fleet.Topology.Servers[0], manager);
        await using var second = await MySqlAgent.StartAsync(fleet.Topology.Servers[1], manager);
        await using var third = await MySqlAgent.StartAsync(fleet.Topology.Servers[2], manager);
        await using var visit = await OpenAsync(fleet);
        var jobs = visit.Page.GetByRole(AriaRole.Region, new() { Name = "Drills and scheduled work" });
        var dialog = visit.Page.GetByRole(AriaRole.Dialog);

        await visit.ChooseActionAsync("Schedule");
        await dialog
            .GetByLabel("Start time")
            .FillAsync($"{TimeProvider.System.GetUtcNow().AddDays(2):yyyy-MM-dd}T03:00");
        await visit.Confirm("Schedule").ClickAsync();
        await jobs.GetByRole(AriaRole.Button, new() { Name = "Cancel" }).ClickAsync();
        await Assertions.Expect(jobs).ToContainTextAsync("canceled");

        await Assertions.Expect(visit.Page.Locator(".cluster-badges")).ToContainTextAsync("Protected", Patiently);
        await visit.ChooseActionAsync("Drill");
        await dialog.GetByRole(AriaRole.Textbox, new() { Name = "shop" }).FillAsync("shop");
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));
        await visit.PictureAsync("live-drill");
        await visit.Confirm("Begin the drill").ClickAsync();

        await Assertions.Expect(jobs).ToContainTextAsync("No acknowledged commit was lost", Patiently);
        await visit.PictureAsync("live-drill-report");
        Assert.Equal([], visit.Problems);
    }

    private static Task<Fleet> StartAsync(int servers) =>
        Fleet.StartAsync(
            new TopologyOptions
            {
                Layout = new([-1, .. Enumerable.Repeat(0, servers - 1)]),
                ExtraSettings = Enumerable.Range(0, servers).ToDictionary(server => server, _ => Durable),
            },
            options =>
                options with
                {
                    InstancePollSeconds = 1,
                    SwitchoverBudgetMilliseconds = 20_000,
                    DataLossPolicy = DataLossPolicy.Require,
                    AgentToken = NodeAgent.Token,
                },
            Token
        );

    private async Task<Visit> OpenAsync(Fleet fleet)
    {
        var visit = await chromium.VisitAsync($"http://{fleet.Options.ListenAddress}");
        await visit.Page.APIRequest.GetAsync($"/api/set-cluster-alias/{fleet.ClusterId}?alias=shop");
        await visit.OpenAsync($"clusters/{fleet.ClusterId}");
        return visit;
    }
}
