using System.Text.Json;
using Microsoft.Playwright;

namespace Ham4Db.Production.Tests;

/// <summary>The setup through the web UI.</summary>
public sealed class BrowserTests(Supplies supplies)
{
    private const int PatienceMilliseconds = 300_000;

    [LongFact]
    public async Task The_web_UI_creates_a_cluster_protects_it_again_resumes_it_and_adds_a_host()
    {
        await using var lab = new Lab(supplies, "mariadb");
        using var shop = new Shop(lab);
        using var work = new TemporaryFolder();
        await lab.AddAsync(["m1", "db4", .. shop.Servers]);
        await shop.RunAsync("m1", "ham4db init");
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await LaunchAsync(playwright, lab, work.Path);
        var page = await SignInAsync(browser, lab);

        await ClickAsync(page, "Create a token");
        var join = await page.GetByText("--token host.").InnerTextAsync();
        foreach (var server in shop.Servers)
        {
            await shop.RunAsync(server, join);
            await page.GetByRole(AriaRole.Checkbox, new() { Name = server }).CheckAsync();
        }
        await page.GetByLabel("Cluster name").FillAsync("shop");
        await ConfirmAsync(page, "Create shop");
        await page.GetByRole(AriaRole.Link, new() { Name = "Open shop" }).ClickAsync();
        await Button(page, "Protected").WaitForAsync();

        await lab.RunAsync("db1", "mariadb -e 'SET GLOBAL rpl_semi_sync_master_timeout = 10000'");
        await ClickAsync(page, "Not protected");
        await ClickAsync(page, "Protect");
        await ConfirmAsync(page, "Protect shop");

        await Button(page, "Protected").WaitForAsync();
        Assert.EndsWith("Protected.", await shop.RunAsync("m1", "ham4db check shop"), StringComparison.Ordinal);

        await shop.RunAsync("m1", "ham4db pause shop");
        await ClickAsync(page, "Resume");
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Resume" }).ClickAsync();
        await Button(page, "Protected").WaitForAsync();

        await shop.RunAsync("m1", "ham4db place db1 db2 db3 --site east");
        await shop.RunAsync("db4", join);
        await AddHostAsync(page, "db4");

        using var sites = JsonDocument.Parse(await shop.RunAsync("m1", "ham4db site list shop --json"));
        var site = Assert.Single(sites.RootElement.GetProperty("sites").EnumerateArray());
        Assert.Equal(4, site.GetProperty("servers").GetArrayLength());
    }

    private static async Task AddHostAsync(IPage page, string host)
    {
        await page.GotoAsync(page.Url.Split('?')[0]);
        await ClickAsync(page, "Actions");
        await page.GetByRole(AriaRole.Menuitem, new() { Name = "Add or rebuild" }).ClickAsync();
        await page.GetByPlaceholder("host:port").FillAsync(host);
        await page.GetByLabel($"Replace the data on {host}").WaitForAsync();
        await ConfirmAsync(page, "Add hosts to shop", preview: "Show the plan");
    }

    private static async Task<IBrowser> LaunchAsync(IPlaywright playwright, Lab lab, string directory)
    {
        var launcher = Path.Combine(directory, "browser");
        await File.WriteAllTextAsync(
            launcher,
            $"#!/bin/sh\nexec '{string.Join("' '", lab.Command)}' beside chromium-headless-shell \"$@\"\n",
            TestContext.Current.CancellationToken
        );
        await ProgramRun.OfAsync("chmod", ["+x", launcher]);
        return await playwright.Chromium.LaunchAsync(
            new()
            {
                ExecutablePath = launcher,
                Args =
                [
                    "--disable-gpu",
                    "--no-proxy-server",
                    $"--host-resolver-rules=MAP m1 10.0.0.{Lab.Numbers["m1"]}",
                ],
            }
        );
    }

    private static async Task<IPage> SignInAsync(IBrowser browser, Lab lab)
    {
        using var client = JsonDocument.Parse(await lab.RunAsync("m1", "cat /etc/ham4db/client.json"));
        var page = await browser.NewPageAsync(new() { IgnoreHTTPSErrors = true, Locale = "en-US" });
        page.SetDefaultTimeout(PatienceMilliseconds);
        await page.GotoAsync("https://m1:3000/");
        await page.Locator("input[type=password]").FillAsync(client.RootElement.GetProperty("Token").GetString()!);
        await ClickAsync(page, "Sign in");
        return page;
    }

    private static async Task ConfirmAsync(IPage page, string title, string preview = "Preview")
    {
        await ClickAsync(page, preview);
        await ClickAsync(page, title);
        var ended = page.Locator("[data-setup-state=succeeded], [data-setup-state=failed]");
        Assert.Contains("Done.", await ended.InnerTextAsync(), StringComparison.Ordinal);
    }

    private static Task ClickAsync(IPage page, string name) => Button(page, name).ClickAsync();

    private static ILocator Button(IPage page, string name) =>
        page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });
}
