using System.Text.Json;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Configuration;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Ham4Db.Topologies.Routing;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>The cluster page in front of real servers, agents and HAProxy.</summary>
public sealed class ClusterPageLiveTests(Chromium chromium)
{
    // A wrong word may be visible for only a moment.
    private const string RecordTexts = """
        () => {
          window.texts = new Set();
          const main = document.querySelector('main');
          new MutationObserver(() => main.innerText.split('\n').forEach(line => texts.add(line)))
            .observe(main, { subtree: true, childList: true, characterData: true });
        }
        """;

    private static readonly IReadOnlyList<string> Durable =
    [
        "sync-binlog=1",
        "innodb-flush-log-at-trx-commit=1",
        $"loose-rpl-semi-sync-master-timeout={uint.MaxValue}",
    ];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [LongFact]
    public async Task A_hung_primary_is_counted_down_and_replaced_and_the_router_follows()
    {
        await using var router = new RouterProgram("haproxy");
        await using var fleet = await StartAsync(router);
        var manager = new Uri($"http://{fleet.Options.ListenAddress}");
        await fleet.Topology.Primary.ExecuteAsync(
            $"GRANT SELECT ON mysql.* TO {fleet.Topology.ManagerUser}",
            Cancelled
        );
        await Task.WhenAll(fleet.Topology.Servers.Select(ProtectedSettings.AllowVotingAsync));
        await using var first = await MySqlAgent.StartAsync(fleet.Topology.Servers[0], manager);
        await using var second = await MySqlAgent.StartAsync(fleet.Topology.Servers[1], manager);
        await using var third = await MySqlAgent.StartAsync(fleet.Topology.Servers[2], manager);
        await router.StartAsync(fleet.Topology.Servers, progress: null, Cancelled);
        await using var visit = await chromium.VisitAsync($"{manager}", o =>
            o.ViewportSize = new ViewportSize { Width = 1280, Height = 760 }
        );
        var page = visit.Page;
        var (headline, routers) = (
            page.Locator(".headline"),
            page.GetByRole(AriaRole.Region, new() { Name = "Routers" })
        );
        await page.APIRequest.GetAsync($"/api/set-cluster-alias/{fleet.ClusterId}?alias=shop");

        await visit.OpenAsync($"clusters/{fleet.ClusterId}");
        await Assertions.Expect(routers).ToContainTextAsync($"Sends writes to {fleet.Key(0)}");
        await Assertions.Expect(visit.Text("live", exact: true)).ToHaveCountAsync(3);
        await Assertions.Expect(visit.Button("Protected")).ToBeVisibleAsync();
        await Assertions.Expect(headline).ToHaveAttributeAsync("data-state", "healthy");
        await visit.PictureAsync("manual-cluster");

        // The whole host hangs, because an agent would restart its server before the page could show it as replaced.
        await page.EvaluateAsync(RecordTexts);
        first.Kill();
        fleet.Topology.Servers[0].Hang();
        await Assertions.Expect(page.GetByRole(AriaRole.Timer)).ToContainTextAsync("at the earliest");
        await Assertions.Expect(headline).ToHaveAttributeAsync("data-state", "down");
        await visit.PictureAsync("manual-headline");

        var recovery = await fleet.WaitForRecoveryAsync(TimeSpan.FromMinutes(2));
        await Assertions.Expect(routers).ToContainTextAsync($"Sends writes to {recovery.Successor}");
        await Assertions.Expect(page.GetByRole(AriaRole.Timer)).ToHaveCountAsync(0);
        await Assertions.Expect(Node(page, fleet.Key(0))).ToContainTextAsync("former primary");
        await Assertions.Expect(headline).ToHaveAttributeAsync("data-state", "degraded");
        var shown = await page.EvaluateAsync<string>("[...window.texts].join('\\n')");
        Assert.Contains("Protection in use", shown, StringComparison.Ordinal);
        Assert.DoesNotMatch("Not protected|Fencing:Enabled", shown);
        await visit.PictureAsync("live-former-primary");
        await page.SetViewportSizeAsync(375, 760);
        await Assertions.Expect(page.Locator("tbody tr")).ToHaveCountAsync(3);
        await visit.PictureAsync("live-phone");

        await page.SetViewportSizeAsync(1280, 760);
        await page.Locator("[data-last-recovery] a").ClickAsync();
        await Assertions.Expect(page.Locator("[data-step=point-router]")).ToContainTextAsync("Update the router");
        await visit.PictureAsync("live-hang-recovery");
        Assert.Equal([], visit.Problems);
    }

    [LongFact]
    public async Task A_primary_that_was_shut_down_in_order_is_counted_down()
    {
        await using var fleet = await StartAsync(router: null);
        await using var visit = await chromium.VisitAsync($"http://{fleet.Options.ListenAddress}");
        await visit.OpenAsync($"clusters/{fleet.ClusterId}");

        await fleet.Topology.Servers[0].StopAsync(Cancelled);

        await Assertions.Expect(visit.Page.GetByRole(AriaRole.Timer)).ToContainTextAsync("at the earliest");
        var end = (await fleet.StateAsync()).Block?.ToleranceEndsAt;
        var recovery = await fleet.WaitForRecoveryAsync(TimeSpan.FromMinutes(2));
        Assert.NotNull(end);
        Assert.InRange((recovery.StartedAt - end.Value).TotalSeconds, -1, 15);
    }

    private static Task<Fleet> StartAsync(RouterProgram? router) =>
        Fleet.StartAsync(
            new TopologyOptions
            {
                Layout = new([-1, 0, 0]),
                ExtraSettings = Enumerable.Range(0, 3).ToDictionary(i => i, _ => Durable),
            },
            options =>
                options with
                {
                    InstancePollSeconds = 1,
                    HangToleranceMilliseconds = 15_000,
                    DataLossPolicy = DataLossPolicy.Require,
                    AgentToken = NodeAgent.Token,
                    HAProxyAdmins = router is null
                        ? []
                        : JsonSerializer.Deserialize<Ham4DbOptions>(router.Settings)!.HAProxyAdmins,
                },
            Cancelled
        );

    private static ILocator Node(IPage page, InstanceKey key) => page.Locator($".instance-node[data-instance='{key}']");
}
