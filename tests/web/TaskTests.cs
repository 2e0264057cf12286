using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>Common tasks, by their clicks and keys, on a laptop's screen without scrolling.</summary>
public sealed class TaskTests(Chromium chromium)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_switchover_and_a_recovery_take_three_clicks_and_the_front_page_tells_of_them()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions(),
            o => o with { InstancePollSeconds = 1, RecoverMasterClusterFilters = [] },
            Cancelled
        );
        await using var visit = await VisitAsync($"http://{fleet.Options.ListenAddress}");
        var page = visit.Page;
        await page.APIRequest.GetAsync($"/api/set-cluster-alias/{fleet.ClusterId}?alias=shop");

        await InThreeClicksAsync("Switchover", "Switch over", hasPreflight: true);
        await fleet.WaitForAsync("all follow the new primary", async () =>
            (await fleet.Store.Members.ListAsync(fleet.ClusterId, Cancelled)).Count(m =>
                m.Snapshot.Replication is { IsRunning: true }
            ) == 4
            && (await fleet.Store.Members.ListAsync(fleet.ClusterId, Cancelled))
                .Single(m => m.Key == fleet.Key(0))
                .Snapshot.Replication
                is { IsRunning: true }
        );
        var primary = (await fleet.Store.Members.ListAsync(fleet.ClusterId, Cancelled))
            .Single(m => m.Snapshot.Replication is null)
            .Key;
        fleet.Server(primary).Kill();
        await InThreeClicksAsync("Recover now", "Recover now");

        await visit.OpenAsync("");
        var failover = page.Locator("[data-recovery]").Filter(new() { HasText = $"{primary} →" });
        await Assertions.Expect(failover.Locator("[data-loss]:not([data-loss=untold])")).ToBeInViewportAsync();
        Assert.Matches(@"\d\d:\d\d:\d\d", await failover.Locator("time").InnerTextAsync());
        await Assertions.Expect(page.Locator(".cluster-row[data-state]")).ToContainTextAsync("former primary");
        await visit.PictureAsync("task-front");
        await ClickAsync(failover.GetByRole(AriaRole.Link));
        await Assertions.Expect(page.GetByLabel("Data lost")).ToBeInViewportAsync();
        await visit.PictureAsync("task-recovery");

        await visit.ChooseLanguageAsync("zh-CN");
        await Assertions.Expect(page.Locator("[data-step=promote]").First).ToContainTextAsync("可写");
        await visit.PictureAsync("task-recovery-chinese");
        Assert.DoesNotMatch("[a-z]{2,} [a-z]{2,} [a-z]{2,}", await page.Locator("main").InnerTextAsync());
        await visit.ChooseLanguageAsync("en");

        await visit.OpenAsync("");
        await ClickAsync(failover.GetByRole(AriaRole.Button));
        await ClickAsync(visit.Confirm("Acknowledge"));
        await Assertions.Expect(failover).ToHaveCountAsync(0);
        Assert.Equal([], visit.Problems);

        async Task InThreeClicksAsync(string link, string button, bool hasPreflight = false)
        {
            await visit.OpenAsync("");
            await ClickAsync(visit.Link("shop"));
            await ClickAsync(visit.Link(link));
            await Assertions.Expect(page.GetByLabel("Type shop")).ToBeFocusedAsync();
            await Assertions
                .Expect(page.Locator("[data-check=replication-login][data-status=pass]"))
                .ToHaveCountAsync(hasPreflight ? 1 : 0);
            await page.Keyboard.TypeAsync("shop");
            await visit.PictureAsync("task-" + link.Split(' ')[0].ToLowerInvariant());
            await ClickAsync(visit.Button(button));
            await Assertions.Expect(visit.Text("Done", exact: true)).ToBeVisibleAsync();
        }
    }

    [Fact]
    public async Task The_keyboard_reaches_a_server_at_once_and_Escape_goes_back_one_step()
    {
        await using var fleet = await StillFleet.StartAsync(o => o with { MaintenanceExpireMinutes = 25 });
        await fleet.AddAsync("shop", "shop", 5);
        await using var visit = await VisitAsync(fleet.Address);
        var (page, keys) = (visit.Page, visit.Page.Keyboard);
        await visit.OpenAsync("clusters/shop");
        var nodes = page.Locator(".instance-node");
        await Assertions.Expect(nodes).ToHaveCountAsync(5);
        foreach (var key in new[] { "Tab", "Tab", "Enter" })
        {
            await keys.PressAsync(key);
        }
        await Assertions.Expect(nodes.First).ToBeFocusedAsync();
        foreach (var key in new[] { "Tab", "Enter" })
        {
            await keys.PressAsync(key);
        }
        await Assertions.Expect(visit.Button("Close")).ToBeFocusedAsync();
        foreach (var (button, shown) in new[] { ("Move below …", "shop-db0"), ("Begin maintenance …", "25 minutes") })
        {
            await visit.Button(button).PressAsync("Enter");
            await Assertions.Expect(page.GetByRole(AriaRole.Dialog).Nth(1)).ToContainTextAsync(shown);
            await keys.PressAsync("Escape");
            await Assertions.Expect(visit.Button(button)).ToBeFocusedAsync();
        }

        await keys.PressAsync("Escape");
        await Assertions.Expect(nodes.Nth(1)).ToBeFocusedAsync();

        await visit.OpenAsync("");
        await keys.PressAsync("/");
        await Assertions.Expect(page.Locator("[aria-controls=hits]")).ToBeFocusedAsync();
        await keys.TypeAsync("shop-db3");
        await Assertions.Expect(page.Locator("#hit-0")).ToContainTextAsync("shop-db3");
        await keys.PressAsync("Enter");
        await Assertions.Expect(visit.Text("Instance shop-db3")).ToBeVisibleAsync();
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task A_zoom_outlasts_a_new_server_and_a_filter_finds_one()
    {
        await using var fleet = await StillFleet.StartAsync();
        await fleet.AddAsync("shop", "shop", 20);
        await using var visit = await VisitAsync(fleet.Address);
        await visit.OpenAsync("clusters/shop");
        var (view, map) = (visit.Page.Locator(".react-flow__viewport"), visit.Page.Locator(".react-flow__minimap"));
        await Assertions.Expect(view.Locator(".instance-node")).ToHaveCountAsync(20);
        await Assertions.Expect(map).ToHaveCountAsync(0);
        await visit.Button("Zoom in").ClickAsync();
        await Assertions.Expect(map).ToBeVisibleAsync();
        var zoomed = await view.GetAttributeAsync("style");
        await fleet.AddAsync("shop", "shop", 30);
        await Assertions.Expect(view.Locator(".instance-node")).ToHaveCountAsync(30);
        await visit.PictureAsync("task-zoom");
        Assert.Equal(zoomed, await view.GetAttributeAsync("style"));

        await visit.Page.GetByLabel("Filter").FillAsync("db17");
        await Assertions.Expect(visit.Page.Locator("tbody button")).ToHaveTextAsync(["shop-db17.example.com:3306"]);
    }

    [Fact]
    public async Task Creating_a_cluster_is_found_in_the_menu_and_comes_before_the_manual_setup()
    {
        await using var fleet = await StillFleet.StartAsync();
        await fleet.AddAsync("shop", "shop", 3);
        await using var visit = await chromium.VisitAsync(fleet.Address);
        await visit.OpenAsync("");

        await visit.Link("Add cluster").ClickAsync();

        await Assertions.Expect(visit.Page.Locator("main h2").First).ToHaveTextAsync("Create a protected cluster");
        await Assertions.Expect(visit.Text("ham4db init")).ToBeInViewportAsync();
        await Assertions.Expect(visit.Button("Discover")).ToBeVisibleAsync();
        await visit.PictureAsync("task-add");
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task An_empty_installation_says_what_to_copy_and_what_is_missing()
    {
        await using var fleet = await StillFleet.StartAsync(o => o with { PostgreSQLTopologyUser = "ham4db" });
        await using var visit = await chromium.VisitAsync(fleet.Address, o =>
            o.Permissions = ["clipboard-read", "clipboard-write"]
        );
        await visit.OpenAsync("");
        foreach (var (product, missing) in new[] { ("openGauss", 3), ("PostgreSQL 15+", 2), ("MariaDB 10.5+", 3) })
        {
            await visit.Page.GetByLabel("Engine").SelectOptionAsync(product);
            await Assertions.Expect(visit.Page.Locator("[data-done=false]")).ToHaveCountAsync(missing);
        }

        await visit.PictureAsync("task-empty");
        await visit.Button("Copy").First.ClickAsync();
        await Assertions.Expect(visit.Button("Copied")).ToBeVisibleAsync();
        Assert.Contains(
            "GRANT BINLOG MONITOR",
            await visit.Page.EvaluateAsync<string>("navigator.clipboard.readText()"),
            StringComparison.Ordinal
        );
        Assert.Equal([], visit.Problems);
    }

    private static async Task ClickAsync(ILocator target)
    {
        await Assertions.Expect(target).ToBeInViewportAsync();
        await target.ClickAsync();
    }

    private Task<Visit> VisitAsync(string address) =>
        chromium.VisitAsync(address, o => o.ViewportSize = new ViewportSize { Width = 1280, Height = 800 });
}
