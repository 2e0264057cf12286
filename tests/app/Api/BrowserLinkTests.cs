using System.Net;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Api;

/// <summary>Changes over plain http, where a browser does not say whose page led to them.</summary>
public sealed class BrowserLinkTests
{
    private const string Change = "/api/disable-global-recoveries";

    private static readonly (string, string) Mozilla = (
        "User-Agent",
        "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0"
    );

    /// <summary>What browsers send for a link, a picture, a film, and a request that a page makes look as plain as it can.</summary>
    public static TheoryData<string, (string, string)[]> Browsers =>
        new()
        {
            {
                "link",
                [
                    Mozilla,
                    ("Accept", "text/html,application/xhtml+xml,*/*;q=0.8"),
                    ("Accept-Language", "en-US,en;q=0.5"),
                    ("Upgrade-Insecure-Requests", "1"),
                ]
            },
            { "link without a language", [Mozilla, ("Upgrade-Insecure-Requests", "1")] },
            {
                "picture",
                [
                    Mozilla,
                    ("Accept", "image/avif,image/webp,*/*"),
                    ("Accept-Language", "de"),
                    ("Referer", "http://news.example/"),
                ]
            },
            {
                "film",
                [
                    ("User-Agent", "AppleCoreMedia/1.0.0.21F79 (iPhone; U; CPU OS 17_5 like Mac OS X; en_us)"),
                    ("Accept", "*/*"),
                    ("Accept-Language", "en-us"),
                ]
            },
            { "plain", [Mozilla, ("Accept", "*/*"), ("Accept-Language", ""), ("Accept-Encoding", "gzip, deflate")] },
            {
                "any language",
                [Mozilla, ("Accept", "*/*"), ("Accept-Language", "*"), ("Accept-Encoding", "gzip, deflate")]
            },
        };

    /// <summary>What clients of scripts send.</summary>
    public static TheoryData<string, (string, string)[]> Scripts =>
        new()
        {
            { "curl", [("User-Agent", "curl/8.14.1"), ("Accept", "*/*")] },
            {
                "Python",
                [("User-Agent", "python-requests/2.32.3"), ("Accept-Encoding", "gzip, deflate"), ("Accept", "*/*")]
            },
            {
                "Java",
                [("User-Agent", "Java/1.8.0_422"), ("Accept", "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2")]
            },
            {
                "PowerShell",
                [("User-Agent", "Mozilla/5.0 (Windows NT; Windows NT 10.0; en-US) WindowsPowerShell/5.1.19041.4648")]
            },
            {
                "Node",
                [
                    ("User-Agent", "node"),
                    ("Accept", "*/*"),
                    ("Accept-Language", "*"),
                    ("Sec-Fetch-Mode", "cors"),
                    ("Accept-Encoding", "gzip, deflate"),
                ]
            },
            {
                "Deno",
                [
                    ("User-Agent", "Deno/2.1.4"),
                    ("Accept", "*/*"),
                    ("Accept-Language", "*"),
                    ("Accept-Encoding", "gzip,br"),
                ]
            },
        };

    [Theory]
    [MemberData(nameof(Browsers))]
    public async Task A_browser_that_does_not_say_whose_page_led_to_a_change_changes_nothing(
        string kind,
        (string, string)[] headers
    )
    {
        await using var host = await ApiHost.StartAsync();
        foreach (var method in new[] { HttpMethod.Get, HttpMethod.Post })
        {
            var reply = await host.SendAsync(method, Change, headers);
            Assert.True(reply.Status == HttpStatusCode.Forbidden, kind);
            Assert.Contains("HTTPAllowBrowserLinks", reply.Message, StringComparison.Ordinal);
        }

        Assert.Equal("enabled", (await host.GetAsync("/api/check-global-recoveries", headers)).Ok.GetString());
    }

    [Theory]
    [MemberData(nameof(Scripts))]
    public async Task Scripts_change_things_as_ever(string kind, (string, string)[] headers)
    {
        await using var host = await ApiHost.StartAsync();
        Assert.True((await host.GetAsync(Change, headers)).Ok.GetString() == "disabled", kind);
    }

    [Fact]
    public async Task A_link_on_this_sites_own_page_does_and_every_link_where_the_configuration_says_so()
    {
        await using var host = await ApiHost.StartAsync();
        (string, string)[] link =
        [
            Mozilla,
            ("Accept-Language", "en"),
            ("Referer", host.Http.BaseAddress + "links.html"),
        ];
        Assert.Equal("disabled", (await host.GetAsync(Change, link)).Ok.GetString());
        await using var open = await ApiHost.StartAsync(options => options with { HTTPAllowBrowserLinks = true });
        Assert.Equal("disabled", (await open.GetAsync(Change, link)).Ok.GetString());
        Assert.Equal(HttpStatusCode.Forbidden, (await open.GetAsync(Change, ("Origin", "http://news.example"))).Status);
    }
}
