using Ham4Db.Web.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>Pages of other sites, and the service's own page by names, in a real browser over plain http.</summary>
public sealed class OtherSiteTests(Chromium chromium)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_page_of_another_site_changes_nothing_by_whatever_it_makes_the_browser_ask()
    {
        await using var fleet = await StillFleet.StartAsync(options =>
            options with
            {
                HTTPHostNames = ["manager.example"],
            }
        );
        var change = $"http://manager.example:{new Uri(fleet.Address).Port}/api/disable-global-recoveries";
        await using var site = Site(
            $"""
            <img src="{change}"><video src="{change}"></video><script src="{change}"></script><link rel="stylesheet" href="{change}">
            <a href="{change}" rel="noreferrer">good news</a>
            <form method="post" action="{change}" target="_blank"><button>more</button></form>
            """
        );
        await site.StartAsync(Cancelled);
        await using var visit = await chromium.VisitAsync($"http://news.example:{new Uri(site.Urls.First()).Port}");
        await visit.Page.GotoAsync("/");
        await visit.Page.EvaluateAsync(
            "url => fetch(url, { mode: 'no-cors', referrerPolicy: 'no-referrer', headers: { 'Accept': '*/*', 'Accept-Language': '' } }).catch(() => 'the answer is not for this page')",
            change
        );
        await visit.Page.RunAndWaitForPopupAsync(() => visit.Button("more").ClickAsync());
        await visit.Page.GetByRole(AriaRole.Link).ClickAsync();
        await Assertions.Expect(visit.Page.Locator("body")).ToContainTextAsync("HTTPAllowBrowserLinks");
        Assert.True(visit.Requests.Count(address => address == change) >= 6, string.Join(' ', visit.Requests));
        Assert.False(await IsOffAsync(fleet));
    }

    [Theory]
    [InlineData("manager.internal")]
    [InlineData("manager.example")]
    public async Task The_own_page_changes_things_over_plain_http_by_a_name(string name)
    {
        await using var fleet = await StillFleet.StartAsync(options =>
            options with
            {
                HTTPHostNames = name.EndsWith("internal", StringComparison.Ordinal) ? [] : [name],
            }
        );
        await using var visit = await chromium.VisitAsync($"http://{name}:{new Uri(fleet.Address).Port}");
        await SwitchOffAsync(visit);
        await Assertions.Expect(visit.Text("Automatic recoveries are disabled globally")).ToBeVisibleAsync();
        Assert.True(await IsOffAsync(fleet));
    }

    [Fact]
    public async Task By_a_name_that_any_site_could_make_lead_here_the_page_says_what_to_set()
    {
        await using var fleet = await StillFleet.StartAsync();
        await using var visit = await chromium.VisitAsync($"http://manager.example:{new Uri(fleet.Address).Port}");
        await SwitchOffAsync(visit);
        await Assertions
            .Expect(visit.Page.GetByRole(AriaRole.Alert).Filter(new() { HasText = "HTTPHostNames" }))
            .ToBeVisibleAsync();
        Assert.False(await IsOffAsync(fleet));
    }

    private static async Task SwitchOffAsync(Visit visit)
    {
        await visit.OpenAsync("status");
        await visit.Button("Disable").ClickAsync();
        await visit.Confirm("Disable").ClickAsync();
    }

    private static async Task<bool> IsOffAsync(StillFleet fleet) =>
        (await fleet.Store.GlobalSwitch.GetAsync(Cancelled)).AreRecoveriesDisabled;

    private static WebApplication Site(string body)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var site = builder.Build();
        site.MapGet("/", () => Results.Content($"<!doctype html><title>news</title>{body}", "text/html"));
        return site;
    }
}
