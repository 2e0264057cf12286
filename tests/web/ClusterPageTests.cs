using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Records;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>The cluster page: the verdict, the primary action, what is running, and the routers and agents.</summary>
public sealed class ClusterPageTests(Chromium chromium)
{
    private const int Phone = 375;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_shows_the_state_that_the_API_reports_and_one_primary_action()
    {
        await using var fleet = await StillFleet.StartAsync(o => o with { RecoverMasterClusterFilters = ["*"] });
        await using var visit = await chromium.VisitAsync(fleet.Address);
        (string State, string Word, string Action, Func<int, ClusterMember, ClusterMember>? Change)[] cases =
        [
            ("healthy", "Healthy", "Switchover …", null),
            ("atRisk", "At risk", "Switchover …", (i, m) => i == 2 ? Lagging(m) : m),
            ("degraded", "Degraded", "Show what to do", (i, m) => i == 2 ? Unreachable(m) : m),
            ("down", "Down", "Recover now …", StillFleet.WithDeadPrimary),
        ];
        await fleet.AddAsync("shop", "shop", 4);
        await visit.OpenAsync("clusters/shop");
        foreach (var (state, word, action, change) in cases)
        {
            await fleet.AddAsync("shop", "shop", 4, change: change);

            await Assertions.Expect(visit.Page.Locator(".headline-what .mantine-Badge-root")).ToHaveTextAsync(word);
            await Assertions
                .Expect(
                    visit.Page.Locator("main .mantine-Button-root:not([data-variant=default], [data-variant=light])")
                )
                .ToHaveTextAsync([action]);
            var response = await (await visit.Page.APIRequest.GetAsync("/api/v2/clusters/shop")).JsonAsync();
            Assert.Equal(state, $"{response?.GetProperty("cluster").GetProperty("health").GetProperty("state")}");
            Assert.Matches(
                @"^[\w\s.:,-]+$",
                string.Concat(await visit.Page.Locator(".instance-node").AllInnerTextsAsync())
            );
        }

        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task It_shows_operations_routers_and_agents_at_every_width()
    {
        var socket = Path.Combine(Path.GetTempPath(), $"ham4db-{Guid.NewGuid():N}.sock");
        var stoppedRouter = new HAProxyAdmin
        {
            Address = socket,
            Clusters = ["alias=shop"],
            WriterBackend = "primary",
        };
        await using var fleet = await StillFleet.StartAsync(o => o with { HAProxyAdmins = [stoppedRouter] });
        await fleet.AddAsync("shop", "shop", 3);
        var keys = (await fleet.Store.Members.ListAsync("shop", Cancelled)).Select(member => member.Key).ToList();
        await AddAgentAsync(fleet, keys[0], TimeSpan.Zero);
        await AddAgentAsync(fleet, keys[1], TimeSpan.FromHours(2));
        await BeginOperationsAsync(fleet, keys);
        await using var visit = await chromium.VisitAsync(fleet.Address);
        var page = visit.Page;

        await visit.OpenAsync("clusters/shop");

        await Assertions
            .Expect(page.Locator("[data-operation]"))
            .ToContainTextAsync([$"Step 2 of 3: Stop {keys[1]}", $"Rebuild a member: {keys[2]}"]);
        await Assertions.Expect(Section(page, "Routers").Locator("li")).ToContainTextAsync($"HAProxy {socket}problem");
        await Assertions
            .Expect(Section(page, "Agents").Locator("li"))
            .ToContainTextAsync([$"{keys[1]}lost", $"{keys[0]}live"]);
        await Assertions.Expect(Section(page, "Agents")).ToContainTextAsync("1 server has no agent.");
        foreach (var width in new[] { 1200, 1121, 1000, 769, Phone })
        {
            await page.SetViewportSizeAsync(width, 800);
            await Assertions
                .Expect(page.Locator("header button:visible").Last)
                .ToBeInViewportAsync(new() { Ratio = 1 });
            await Assertions.Expect(visit.Link("Show progress")).ToBeInViewportAsync();
            await Assertions.Expect(visit.Link("Rolling restart")).ToBeInViewportAsync();
            await page.WaitForFunctionAsync(
                "() => [...document.querySelectorAll('.instance-node')].every(node => node.getBoundingClientRect().right <= document.getElementById('servers').getBoundingClientRect().right)"
            );
            await visit.PictureAsync($"cluster-busy-{width}");
            Assert.Equal(width, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        }

        Assert.Empty(await Accessibility.CheckAsync(page));
        await visit.Link("Show progress").ClickAsync();
        await Assertions.Expect(visit.Button("End before the next server")).ToBeVisibleAsync();
        await fleet.Store.Restarts.ChangeAsync("shop", now => now! with { State = RestartState.Succeeded }, Cancelled);
        await Assertions.Expect(page.Locator("[data-operation]")).ToContainTextAsync(["Rebuild a member"]);
        await Assertions.Expect(page.Locator("[data-operation=rolling-restart]")).ToHaveCountAsync(0);
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task It_counts_down_to_a_failover_whatever_the_browsers_clock_says()
    {
        await using var fleet = await StillFleet.StartAsync(o => o with { RecoverMasterClusterFilters = ["*"] });
        await fleet.AddAsync("shop", "shop", 3, change: StillFleet.WithDeadPrimary);
        var primary = (await fleet.Store.Members.ListAsync("shop", Cancelled))[0].Key;
        var now = DateTimeOffset.UtcNow;
        var block = new BlockedRecovery(primary, AnalysisCode.DeadPrimary, "It is restarting.", "", now, Until: null)
        {
            ToleranceEndsAt = now.AddSeconds(500),
        };
        await fleet.DecideAsync("shop", state => state with { Block = block });
        await using var visit = await chromium.VisitAsync(fleet.Address);
        await visit.Page.Clock.SetSystemTimeAsync(now.AddHours(3).UtcDateTime);
        var timer = visit.Page.GetByRole(AriaRole.Timer);

        await visit.OpenAsync("clusters/shop");

        var first = await timer.InnerTextAsync();
        Assert.Matches(@"^Failover in (500|4\d\d) s at the earliest\.", first);
        await Assertions.Expect(timer).Not.ToHaveTextAsync(first);

        await fleet.DecideAsync("shop", state => state with { AreRecoveriesDisabled = true });
        await Assertions.Expect(timer).ToHaveCountAsync(0);
        await Assertions.Expect(visit.Page.Locator(".headline")).ToContainTextAsync("disabled for this cluster");
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task The_menu_works_with_the_keyboard_and_gets_the_focus_back()
    {
        await using var fleet = await StillFleet.StartAsync();
        await fleet.AddAsync("shop", "shop", 3);
        await using var visit = await chromium.VisitAsync(fleet.Address);
        var page = visit.Page;
        await visit.OpenAsync("clusters/shop");

        await visit.Button("Actions").PressAsync("Enter");
        await Assertions.Expect(page.GetByRole(AriaRole.Menuitem).First).ToBeFocusedAsync();
        await visit.PictureAsync("cluster-menu");
        Assert.Empty(await Accessibility.CheckAsync(page));
        await page.Keyboard.PressAsync("End");
        await page.Keyboard.PressAsync("Enter");

        await Assertions.Expect(page.Locator("[role=dialog]:focus-within")).ToContainTextAsync("Settings of shop");
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(visit.Button("Actions")).ToBeFocusedAsync();

        await visit.OpenAsync("clusters/shop/plan?takeover=auto");
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("A switchover");
        Assert.Equal([], visit.Problems);
    }

    private static ILocator Section(IPage page, string title) =>
        page.GetByRole(AriaRole.Region, new() { Name = title, Exact = true });

    private static Task AddAgentAsync(StillFleet fleet, InstanceKey server, TimeSpan silence)
    {
        var report = new AgentReport
        {
            Engine = server.Engine,
            Address = server.Host,
            AgentPort = 15000,
            Port = server.Port,
            IntervalSeconds = 600,
        };
        var seen = DateTimeOffset.UtcNow - silence;
        return fleet.Store.Agents.SaveAsync(new AgentRecord(report, server.Host, seen, seen), Cancelled);
    }

    private static async Task BeginOperationsAsync(StillFleet fleet, List<InstanceKey> keys)
    {
        var restart = new RollingRestart
        {
            ClusterId = "shop",
            Uid = "restart",
            Actor = "ann",
            Primary = keys[0],
            Steps =
            [
                new(RestartAction.Check, keys[1]),
                new(RestartAction.Stop, keys[1]),
                new(RestartAction.Start, keys[1]),
            ],
            Completed = 1,
            State = RestartState.Running,
        };
        var rebuild = new RebuildRecord
        {
            Uid = "rebuild",
            Request = new(keys[2], RebuildMode.Rebuild),
            Primary = keys[0],
            Percent = 40,
        };
        await fleet.Store.Restarts.ChangeAsync("shop", _ => restart, Cancelled);
        await fleet.DecideAsync("shop", state => state with { Rebuilds = [rebuild] });
    }

    private static ClusterMember Lagging(ClusterMember member) =>
        member with
        {
            Snapshot = member.Snapshot with { LagSeconds = 95 },
        };

    private static ClusterMember Unreachable(ClusterMember member) =>
        member with
        {
            IsLastCheckValid = false,
            LastCheckError = "Connection refused",
        };
}
