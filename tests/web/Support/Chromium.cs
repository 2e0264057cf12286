using Microsoft.Playwright;

namespace Ham4Db.Web.Tests.Support;

/// <summary>The system's browser, one for all tests.</summary>
public sealed class Chromium : IAsyncLifetime
{
    // The same engine as the whole browser, which would draw a window's tabs and menus for each test.
    private const string Executable = "/usr/bin/chromium-headless-shell";
    private const int Patience = 90_000;

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public async ValueTask InitializeAsync()
    {
        // Everything is a matter of conditions; a busy machine takes its time.
        Assertions.SetDefaultExpectTimeout(Patience);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(
            new BrowserTypeLaunchOptions
            {
                ExecutablePath = Executable,
                Headless = true,
                Args =
                [
                    "--no-sandbox",
                    "--disable-gpu",
                    "--disable-quic",
                    "--no-first-run",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    // Names to come by over plain http, as to another machine.
                    "--host-resolver-rules=MAP *.example 127.0.0.1, MAP *.internal 127.0.0.1",
                ],
            }
        );
    }

    /// <summary>A page in a profile of its own. What it logs as an error fails the test that looks at <see cref="Visit.Problems"/>.</summary>
    internal async Task<Visit> VisitAsync(string address, Action<BrowserNewContextOptions>? change = null)
    {
        var options = new BrowserNewContextOptions
        {
            BaseURL = address,
            Locale = "en-GB",
            ViewportSize = new ViewportSize { Width = 1440, Height = 900 },
            ColorScheme = ColorScheme.Light,
            ReducedMotion = ReducedMotion.Reduce,
        };
        change?.Invoke(options);
        var context = await _browser!.NewContextAsync(options);
        context.SetDefaultTimeout(Patience);
        return new Visit(context, await context.NewPageAsync());
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }
        _playwright?.Dispose();
    }
}
