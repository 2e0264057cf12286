using Ham4Db.Engines.OpenGauss.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>A rolling restart from the web UI, on a stand-in openGauss cluster.</summary>
public sealed class RollingRestartTests(Chromium chromium)
{
    [Fact]
    public async Task The_dialog_shows_the_plan_and_restarts_every_server()
    {
        Assert.SkipUnless(
            Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1",
            "Set HAM4DB_ALL_TESTS=1 to run it."
        );
        await using var fleet = await OpenGaussFleet.StartAsync(
            new() { Layout = TopologyLayout.ThreeNodes, SynchronousStandbyNames = "ANY 1 (*)" },
            configure: options =>
                options with
                {
                    RollingRestartTimeoutSeconds = 60,
                    SwitchoverBudgetMilliseconds = 30_000,
                }
        );
        var before = fleet.Topology.Nodes.Select(node => node.Pid).ToList();
        await using var visit = await chromium.VisitAsync($"http://{fleet.Options.ListenAddress}");
        await visit.OpenAsync($"clusters/{fleet.ClusterId}");
        var dialog = visit.Page.GetByRole(AriaRole.Dialog);

        await visit.ChooseActionAsync("Rolling restart");
        await Assertions.Expect(dialog).ToContainTextAsync($"Stop {fleet.Key(0)}");
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));
        await visit.Button("Restart all servers").ClickAsync();
        await Assertions.Expect(visit.Page.Locator("[data-operation=rolling-restart]")).ToContainTextAsync("Step");

        await Assertions.Expect(dialog).ToContainTextAsync("The last rolling restart", new() { Timeout = 300_000 });
        await Assertions.Expect(dialog).ToContainTextAsync("succeeded");
        Assert.All(fleet.Topology.Nodes, node => Assert.True(node.IsRunning && !before.Contains(node.Pid)));
    }
}
