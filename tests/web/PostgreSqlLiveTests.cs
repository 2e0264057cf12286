using System.Text.RegularExpressions;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>The web UI in front of real PostgreSQL servers.</summary>
public sealed partial class PostgreSqlLiveTests(Chromium chromium)
{
    private const string TextAndTooltips = """
        () => [document.body.innerText, ...[...document.querySelectorAll('[title]')].map(element => element.title)].join('\n')
        """;

    [Fact]
    public async Task No_view_uses_the_terms_of_MySQL()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            new() { Layout = new TopologyLayout([-1, 0, 0]), SynchronousStandbyNames = "ANY 1 (n2, n3)" },
            o => o with { InstancePollSeconds = 1 }
        );
        await using var visit = await chromium.VisitAsync($"http://{fleet.Options.ListenAddress}");
        var (page, cluster) = (visit.Page, $"clusters/{fleet.ClusterId}");
        var found = new List<string>();

        await visit.OpenAsync(cluster);
        await Assertions.Expect(page.Locator(".headline-what")).ToContainTextAsync("Healthy");
        await ReadAsync("cluster");
        await visit.Button("Not protected").ClickAsync();
        await page.Locator("[data-lack]").First.WaitForAsync();
        await ReadAsync("protection");
        await OpenAsync("check", $"{cluster}?action=check", "[data-check]");
        await OpenAsync("primary", $"{cluster}?instance={Address(0)}", "[role=dialog] th");
        await OpenAsync("failover-plan", $"{cluster}/plan?failed={Address(0)}", "table");
        await OpenAsync("switchover-plan", $"{cluster}/plan?switchover=auto", "table");
        await page.EvaluateAsync("localStorage.setItem('ham4db-language', 'zh-CN')");
        await OpenAsync("standby-chinese", $"{cluster}?instance={Address(2)}", "[role=dialog] th");
        await page.EvaluateAsync("localStorage.removeItem('ham4db-language')");

        await OpenAsync("standby", $"{cluster}?instance={Address(2)}", "[role=dialog] th");
        await Assertions
            .Expect(page.GetByRole(AriaRole.Row, new() { Name = "Replayed up to" }).Locator("td"))
            .ToHaveTextAsync(Lsn());
        await visit.Button("Move below …").ClickAsync();
        await page.GetByRole(AriaRole.Dialog).Last.GetByText($"{fleet.Key(1)}").ClickAsync();
        await visit.Text($"Point {fleet.Key(2)} at {fleet.Key(1)}").WaitForAsync();
        await ReadAsync("move");

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        await OpenAsync("recovery", $"recoveries/{recovery.Uid}", "[data-step=promote]");

        // Without its last standby, the new primary cannot commit.
        fleet.Node(recovery.Successor == fleet.Key(1) ? fleet.Key(2) : fleet.Key(1)).Kill();
        await OpenAsync("blocked", cluster, ".headline[data-state=down]");
        await visit.OpenAsync("problems");
        await visit.Text("be waiting").Or(visit.Text("that are not connected")).First.WaitForAsync();
        await ReadAsync("problems");
        await OpenAsync("analysis", "history/analysis", "tbody tr");
        await OpenAsync("clusters", "", ".cluster-row[data-state]");

        Assert.True(found.Count == 0, string.Join('\n', found));
        Assert.Equal([], visit.Problems);

        string Address(int node) => Uri.EscapeDataString($"{fleet.Key(node)}");

        async Task OpenAsync(string view, string address, string content)
        {
            await visit.OpenAsync(address);
            await page.Locator(content).First.WaitForAsync();
            await ReadAsync(view);
        }

        async Task ReadAsync(string view)
        {
            // Scripts depend on the code of a finding, which is the same for every engine.
            var text = await page.EvaluateAsync<string>(TextAndTooltips);
            var lines = text.Replace("ham4db runbook LockedSemiSyncPrimary", "", StringComparison.Ordinal).Split('\n');
            found.AddRange(lines.Where(line => Foreign().IsMatch(line)).Select(line => $"{view}: {line}"));
            await visit.PictureAsync($"postgresql-{view}");
        }
    }

    [GeneratedRegex("^0/[0-9A-F]{6,8}$", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Lsn();

    [GeneratedRegex(
        @"binary log|binlog|gtid|semi-?sync|thread|relay log|errant|super_read_only|applier|mysql|\bok\b|二进制日志|半同步|线程",
        RegexOptions.IgnoreCase,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Foreign();
}
