using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Records;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>What somebody who was woken reads first: what is broken, what is being done about it, and what they may do.</summary>
public sealed class NightTests(Chromium chromium)
{
    private const string Token = "a-token-that-nobody-guesses-0123456789";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_cluster_page_shows_the_reasons_for_the_verdict_and_runs_the_check()
    {
        await using var fleet = await StillFleet.StartAsync();
        await fleet.AddAsync("shop", "shop", 4, change: StillFleet.WithDeadPrimary);
        await using var visit = await chromium.VisitAsync(fleet.Address);
        await visit.OpenAsync("clusters/shop");

        await visit.Page.Locator(".headline-links button").First.ClickAsync();
        await Assertions.Expect(visit.Page.Locator("[data-verdict=down]")).ToContainTextAsync("ham4db analysis shop");
        await visit.Page.Keyboard.PressAsync("Escape");

        await visit.Button("Check failover").ClickAsync();
        await Assertions
            .Expect(visit.Page.Locator("[data-check=automatic][data-status=fail]"))
            .ToContainTextAsync("RecoverMasterClusterFilters");
    }

    [Fact]
    public async Task Why_nothing_is_done_about_a_dead_primary_is_said_with_the_way_to_do_it()
    {
        await using var fleet = await StillFleet.StartAsync(o =>
            o with
            {
                RecoverMasterClusterFilters = ["alias=shop"],
            }
        );
        foreach (var alias in new[] { "shop", "billing" })
        {
            await fleet.AddAsync(alias, alias, 4, change: StillFleet.WithDeadPrimary);
        }
        await using var visit = await chromium.VisitAsync(fleet.Address);
        await visit.OpenAsync("");
        await Assertions.Expect(Row(visit, "billing")).ToContainTextAsync("The primary is dead");
        await Assertions.Expect(Row(visit, "billing")).ToContainTextAsync("RecoverMasterClusterFilters");
        await Assertions.Expect(Row(visit, "shop")).ToContainTextAsync("starting");
        await visit.PictureAsync("night-clusters");
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));

        await visit.OpenAsync("clusters/shop");
        await Assertions.Expect(visit.Page.Locator("[data-answer=begins]")).ToBeVisibleAsync();
        await visit.OpenAsync("clusters/billing");
        await Assertions
            .Expect(visit.Page.Locator("[data-answer=byHand]"))
            .ToContainTextAsync("RecoverMasterClusterFilters");
        await visit.PictureAsync("night-cluster");
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));
        await visit.Page.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Recover now" }).ClickAsync();
        await Assertions.Expect(visit.Button("Recover now")).ToBeInViewportAsync();

        // What the service calls a problem is said in words.
        await visit.OpenAsync("problems");
        await Assertions
            .Expect(
                visit.Page.GetByRole(
                    AriaRole.Cell,
                    new PageGetByRoleOptions { Name = "does not respond", Exact = true }
                )
            )
            .ToHaveCountAsync(2);
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task What_was_recovered_and_by_nobody_acknowledged_stays_in_sight()
    {
        await using var fleet = await StillFleet.StartAsync();
        await fleet.AddAsync("shop", "shop", 3);
        var members = await fleet.Store.Members.ListAsync("shop", Cancelled);
        var at = DateTimeOffset.UtcNow.AddMinutes(-5);
        var recovery = new RecoveryRecord
        {
            Uid = "recovery-of-shop",
            ClusterId = "shop",
            ClusterName = "shop",
            ClusterAlias = "shop",
            Code = AnalysisCode.DeadPrimary,
            Failed = members[2].Key,
            Successor = members[0].Key,
            StartedAt = at,
            EndedAt = at.AddSeconds(1),
            Status = RecoveryStatus.Succeeded,
        };
        Assert.True(
            await fleet.Store.States.TrySaveAsync(
                "shop",
                new ClusterState { LastRecovery = recovery },
                version: null,
                Cancelled
            )
        );
        await using var visit = await chromium.VisitAsync(fleet.Address);
        await visit.OpenAsync("clusters/shop");
        var last = visit.Page.Locator("[data-last-recovery]");
        await Assertions.Expect(last).ToContainTextAsync($"{members[2].Key} → {members[0].Key}");
        await Assertions.Expect(last).ToContainTextAsync("succeeded");
        await visit.PictureAsync("night-after");
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));
        var (state, version) = await fleet.Store.States.GetVersionedAsync("shop", Cancelled);
        Assert.True(
            await fleet.Store.States.TrySaveAsync(
                "shop",
                state with
                {
                    LastRecovery = recovery with { Acknowledgement = new Acknowledgement("ann", at, "seen") },
                },
                version,
                Cancelled
            )
        );
        await Assertions.Expect(last).ToHaveCountAsync(0);
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task What_nobody_probes_any_more_is_not_shown_as_if_it_were_well()
    {
        await using var fleet = await StillFleet.StartAsync(o => o with { InstancePollSeconds = 1 });
        await fleet.AddAsync("shop", "shop", 3);
        await using var visit = await chromium.VisitAsync(fleet.Address);
        await visit.OpenAsync("clusters/shop");
        // Nothing changes, so that no event tells the page; it asks by itself.
        await Assertions.Expect(visit.Text("Not monitored since")).ToBeVisibleAsync();
        await visit.PictureAsync("night-stale");
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));
        await visit.OpenAsync("");
        await Assertions.Expect(Row(visit, "shop")).ToHaveAttributeAsync("data-state", "degraded");
        await Assertions.Expect(Row(visit, "shop")).ToContainTextAsync("Not monitored since");
        await Assertions.Expect(Row(visit, "shop")).Not.ToContainTextAsync("is promoted");
        Assert.Equal([], visit.Problems);
    }

    [Fact]
    public async Task Who_may_see_one_cluster_sees_it_and_nothing_of_others()
    {
        await using var fleet = await StillFleet.StartAsync(o =>
            o with
            {
                AuthenticationMethod = "token",
                AccessTokens = new Dictionary<string, string> { ["ann"] = Token },
                AccessRoles = new Dictionary<string, string> { ["token:ann"] = "operator on alias=shop" },
            }
        );
        foreach (var alias in new[] { "shop", "billing" })
        {
            await fleet.AddAsync(alias, alias, 3);
        }
        await using var visit = await chromium.VisitAsync(fleet.Address);
        await visit.Page.GotoAsync("/ui/");
        await visit.Page.GetByRole(AriaRole.Textbox).FillAsync(Token);
        await visit.Button("Sign in").ClickAsync();
        await Assertions.Expect(visit.Page.Locator(".cluster-row[data-state]")).ToHaveCountAsync(1);
        await Assertions.Expect(Row(visit, "shop")).ToBeVisibleAsync();
        foreach (
            var (page, shown) in new[]
            {
                ("problems", "Instances with problems"),
                ("recoveries", "There is nothing here."),
                ("clusters/shop", "shop-db1"),
                ("status", "Who probes"),
            }
        )
        {
            await visit.OpenAsync(page);
            await Assertions.Expect(visit.Text(shown).First).ToBeVisibleAsync();
            await Assertions.Expect(visit.Text("The connection to the service is lost.")).ToHaveCountAsync(0);
            // What is of everybody, such as the configuration, is refused in words.
            if (page != "status")
            {
                await Assertions.Expect(visit.Text("That did not work")).ToHaveCountAsync(0);
            }
        }

        await Assertions.Expect(visit.Page.Locator("tr[data-prober=test]")).ToContainTextAsync("3");
        await Assertions.Expect(visit.Text("connected", exact: true)).ToBeVisibleAsync();
        await visit.PictureAsync("status-of-one-cluster");
    }

    [Theory, InlineData(1280), InlineData(390)]
    public async Task The_headline_offers_what_ends_each_hold_and_nothing_below_it_moves(int width)
    {
        await using var fleet = await StillFleet.StartAsync(o => o with { RecoverMasterClusterFilters = ["*"] });
        await fleet.AddAsync("shop", "shop", 30, 29);
        await using var visit = await chromium.VisitAsync(fleet.Address, o =>
            o.ViewportSize = new ViewportSize { Width = width, Height = 800 }
        );
        await visit.OpenAsync("clusters/shop");
        var (headline, servers) = (visit.Page.Locator(".headline"), visit.Page.Locator("#servers"));
        await Assertions.Expect(headline).ToContainTextAsync("shop-db1.example.com:3306 is promoted");
        var top = (await servers.BoundingBoxAsync())!.Y;

        var old = (await fleet.Store.Members.ListAsync("shop", Cancelled))[1].Key;
        await fleet.DecideAsync("shop", s =>
            s with
            {
                AreRecoveriesDisabled = true,
                RecentRecoveries =
                [
                    new("one", RecoveryKind.DeadPrimary, old, DateTimeOffset.UtcNow, RecoveryStatus.Succeeded),
                ],
            }
        );
        await Assertions.Expect(headline).ToHaveAttributeAsync("data-state", "atRisk");
        await Assertions.Expect(headline).Not.ToContainTextAsync("is promoted");
        await fleet.AddAsync("shop", "shop", 30, 29, StillFleet.WithDeadPrimary);
        await Assertions.Expect(headline).ToContainTextAsync("29 replicas");
        await visit.Page.APIRequest.GetAsync("/api/disable-global-recoveries");
        foreach (var hold in new[] { "disabledGlobally", "disabledForCluster" })
        {
            await Assertions.Expect(headline).ToHaveAttributeAsync("data-hold", hold);
            await Assertions.Expect(visit.Link("Recover now")).ToBeInViewportAsync();
            Assert.Equal(top, (await servers.BoundingBoxAsync())!.Y);
            await visit.PictureAsync($"night-off-{width}");
            await visit.Button("Enable").ClickAsync();
            await visit.Confirm("Enable").ClickAsync();
        }

        await Assertions.Expect(visit.Button("Acknowledge")).ToBeInViewportAsync();
        await Assertions.Expect(visit.Text("The block ends in")).ToContainTextAsync("min");
        Assert.Equal(top, (await servers.BoundingBoxAsync())!.Y);

        await visit.OpenAsync("problems");
        await Assertions.Expect(visit.Page.Locator("[data-cause]")).ToHaveCountAsync(1);
        await visit.Link("Runbook").ClickAsync();
        await Assertions.Expect(visit.Page.Locator("#deadprimary")).ToBeInViewportAsync();
        await visit.PictureAsync($"night-runbook-{width}");
        var sections = await visit.Page.EvaluateAsync<string[]>(
            "[...document.querySelectorAll('.runbook [id]')].map(e => e.id)"
        );
        Assert.Empty(
            Enum.GetNames<AnalysisCode>().Select(code => code.ToLowerInvariant()).Append("weaknesses").Except(sections)
        );
        Assert.Equal([], visit.Problems);
    }

    private static ILocator Row(Visit visit, string alias) =>
        visit.Page.Locator(".cluster-row[data-state]").Filter(new LocatorFilterOptions { HasText = alias });
}
