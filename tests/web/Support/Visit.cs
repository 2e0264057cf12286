using Microsoft.Playwright;

namespace Ham4Db.Web.Tests.Support;

/// <summary>A browser's visit to the page.</summary>
internal sealed class Visit : IAsyncDisposable
{
    private readonly IBrowserContext _context;
    private readonly List<string> _unanswered = [];

    public Visit(IBrowserContext context, IPage page)
    {
        _context = context;
        Page = page;
        page.Console += (_, message) =>
        {
            // An answer that says no is the page's to show; the browser notes it too.
            if (
                message.Type == "error"
                && !message.Text.StartsWith("Failed to load resource", StringComparison.Ordinal)
            )
            {
                Problems.Add(message.Text);
            }
        };
        page.PageError += (_, error) => Problems.Add(error);
        page.Dialog += (_, dialog) => Problems.Add("a dialog: " + dialog.Message);
        page.Request += (_, request) => Requests.Add(request.Url);
        page.RequestFailed += (_, request) => _unanswered.Add($"{request.Url} {request.Failure}");
        page.Response += (_, response) =>
        {
            if (response.Status >= 400)
            {
                _unanswered.Add($"{response.Url} {response.Status}");
            }
        };
    }

    public IPage Page { get; }

    /// <summary>Errors that the browser or the page told, those of the content security policy among them.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Addresses that were asked for.</summary>
    public List<string> Requests { get; } = [];

    public ILocator Button(string name) =>
        Page.GetByRole(AriaRole.Button, new PageGetByRoleOptions { Name = name, Exact = true });

    public ILocator Link(string name) => Page.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = name });

    /// <summary>The button that confirms the topmost dialog.</summary>
    public ILocator Confirm(string name) =>
        Page.GetByRole(AriaRole.Dialog)
            .Last.GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = name, Exact = true });

    public ILocator Text(string text, bool exact = false) =>
        Page.GetByText(text, new PageGetByTextOptions { Exact = exact });

    /// <summary>Chooses an entry of a cluster's Actions menu.</summary>
    public async Task ChooseActionAsync(string name)
    {
        await Button("Actions").ClickAsync();
        await Page.GetByRole(AriaRole.Menuitem, new PageGetByRoleOptions { Name = name }).ClickAsync();
    }

    /// <summary>Changes the language in the header's preferences, whichever language they are in now.</summary>
    public async Task ChooseLanguageAsync(string language)
    {
        await Page.Locator("header button[aria-haspopup]").ClickAsync();
        await Page.Locator("select:has([value=zh-CN])").SelectOptionAsync(language);
        await Page.Locator("header button[aria-haspopup]").ClickAsync();
        await Assertions.Expect(Page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
    }

    /// <summary>Opens a page and waits until it shows what it is about.</summary>
    public async Task OpenAsync(string address)
    {
        await Page.GotoAsync("/ui/" + address);
        await WaitUntilShownAsync(address);
    }

    /// <summary>The same as by a link, without loading the program again. The page that is left must have another path.</summary>
    public async Task FollowAsync(string address)
    {
        var left = await Page.Locator("h1").First.ElementHandleAsync();
        await Page.EvaluateAsync("address => history.pushState(null, '', address)", "/ui/" + address);
        await Page.WaitForFunctionAsync("heading => !heading.isConnected", left);
        await WaitUntilShownAsync(address);
    }

    /// <summary>Saves a picture for people to look at, if HAM4DB_PICTURES names a folder for them.</summary>
    public async Task PictureAsync(string name)
    {
        if (Environment.GetEnvironmentVariable("HAM4DB_PICTURES") is { Length: > 0 } folder)
        {
            await Page.ScreenshotAsync(new PageScreenshotOptions { Path = Path.Combine(folder, name + ".png") });
        }
    }

    public async ValueTask DisposeAsync() => await _context.DisposeAsync();

    private async Task WaitUntilShownAsync(string address)
    {
        try
        {
            await Page.Locator("h1").First.WaitForAsync();
            await Assertions.Expect(Page.Locator("[aria-busy]")).ToHaveCountAsync(0);
        }
        catch (Exception exception) when (exception is TimeoutException or PlaywrightException)
        {
            throw new InvalidOperationException(
                $"'{address}' shows: {await Page.Locator("body").InnerTextAsync()} {string.Join(", ", Problems.Concat(_unanswered))}",
                exception
            );
        }
    }
}
