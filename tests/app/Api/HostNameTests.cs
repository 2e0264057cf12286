using System.Net;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Tests.Api.Access;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Api;

/// <summary>Names by which a browser may ask for changes. A site may make its own name lead here, and is one with the service then as far as the browser knows.</summary>
public sealed class HostNameTests
{
    private const string Change = "/api/disable-global-recoveries";

    [Theory]
    [InlineData("manager.site.example:3000")]
    [InlineData("127.0.0.1.site.example")]
    [InlineData("localhost.site.example")]
    public async Task A_browser_changes_nothing_by_a_strange_name_and_is_told_what_to_set(string name)
    {
        await using var host = await ApiHost.StartAsync();
        foreach (var headers in (IEnumerable<(string, string)[]>)[Page(name), Link(name)])
        {
            Assert.Contains("HTTPHostNames", (await host.GetAsync(Change, headers)).Message, StringComparison.Ordinal);
            Assert.Contains(
                "HTTPHostNames",
                (await host.PostAsync("/api/v2/settings", """{"areRecoveriesDisabled":true}""", headers)).Problem(
                    HttpStatusCode.Forbidden
                ),
                StringComparison.Ordinal
            );
        }

        Assert.Equal("enabled", (await host.GetAsync("/api/check-global-recoveries", Page(name))).Ok.GetString());
        // No browser asks so, whatever the name.
        Assert.Equal("disabled", (await host.GetAsync(Change, ("Host", name))).Ok.GetString());
    }

    [Theory]
    [InlineData("localhost:3000")]
    [InlineData("127.0.0.1:3000")]
    [InlineData("[::1]:3000")]
    [InlineData("10.1.2.3")]
    [InlineData("manager:3000")]
    [InlineData("manager.db.internal")]
    [InlineData("ham4db.ops.svc.cluster.local")]
    public async Task The_page_works_by_every_name_that_only_the_own_network_can_give(string name)
    {
        await using var host = await ApiHost.StartAsync();
        Assert.Equal("disabled", (await host.GetAsync(Change, Page(name))).Ok.GetString());
    }

    [Fact]
    public async Task It_works_by_names_of_the_configuration_over_https_and_where_somebody_signs_in()
    {
        const string Name = "ham4db.company.example";
        await using var host = await ApiHost.StartAsync(options => options with { HTTPHostNames = [Name] });
        Assert.Equal("disabled", (await host.GetAsync(Change, Page("HAM4DB.company.example:3000"))).Ok.GetString());
        Assert.Equal(HttpStatusCode.Forbidden, (await host.GetAsync(Change, Page("other.company.example"))).Status);

        await using var any = await ApiHost.StartAsync(options => options with { HTTPHostNames = ["*"] });
        Assert.Equal("disabled", (await any.GetAsync(Change, Page(Name))).Ok.GetString());

        await using var plain = await ApiHost.StartAsync();
        Assert.Equal(
            "disabled",
            (await plain.GetAsync(Change, [.. Page(Name), ("Sec-Fetch-Site", "same-origin")])).Ok.GetString()
        );

        // A browser that does not say so yet.
        Assert.Equal(
            "disabled",
            (await plain.GetAsync(Change, ("Host", Name), ("Origin", "https://" + Name))).Ok.GetString()
        );

        await using var signed = await ApiHost.StartAsync(options => options.WithTokens());
        Assert.Equal(
            "disabled",
            (await signed.GetAsync(Change, [.. Page(Name), Callers.Bearer(Callers.Admin)])).Ok.GetString()
        );
    }

    [Fact]
    public async Task Behind_a_proxy_that_changes_the_host_the_name_that_it_tells_counts()
    {
        const string Name = "ham4db.company.example";
        (string, string)[] page =
        [
            ("Host", "127.0.0.1:3000"),
            ("X-Forwarded-Host", Name),
            ("Origin", "http://" + Name),
            ("Accept-Language", "en"),
        ];
        await using var host = await ApiHost.StartAsync();
        Assert.Contains(Name, (await host.GetAsync(Change, page)).Message, StringComparison.Ordinal);
        await using var named = await ApiHost.StartAsync(options => options with { HTTPHostNames = [Name] });
        Assert.Equal("disabled", (await named.GetAsync(Change, page)).Ok.GetString());
        Assert.Contains(
            "another site",
            (
                await named.GetAsync(
                    Change,
                    [.. page.Where(header => header.Item1 != "Origin"), ("Origin", "http://news.example")]
                )
            ).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_name_with_a_scheme_or_a_port_is_refused_at_the_start()
    {
        var loader = new OptionsLoader(_ => null, Path.GetTempPath());
        var settings = new Microsoft.Extensions.Configuration.ConfigurationBuilder();
        Microsoft.Extensions.Configuration.MemoryConfigurationBuilderExtensions.AddInMemoryCollection(
            settings,
            new Dictionary<string, string?> { ["Ham4Db:HTTPHostNames:0"] = "http://manager:3000" }
        );
        Assert.Contains(
            "HTTPHostNames",
            Assert.Throws<ConfigurationException>(() => loader.Load(null, settings.Build())).Message,
            StringComparison.Ordinal
        );
    }

    private static (string, string)[] Page(string name) =>
        [("Host", name), ("Origin", "http://" + name), ("Accept-Language", "en")];

    private static (string, string)[] Link(string name) =>
        [("Host", name), ("Referer", $"http://{name}/"), ("Accept-Language", "en")];
}
