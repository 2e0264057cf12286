using Ham4Db.Functions.Tests.Api.Access;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>Sign-in with OpenID Connect.</summary>
public sealed class SignInTests(Chromium chromium)
{
    [Fact]
    public async Task Failures_are_explained_and_a_success_returns_to_the_same_page()
    {
        var flow = new CodeFlow();
        await using var provider = await LoopbackProvider.StartAsync(flow.Map);
        await using var fleet = await StillFleet.StartAsync(options =>
            options with
            {
                AuthenticationMethod = "oidc",
                OidcAuthority = provider.Address,
                OidcAudiences = [LoopbackProvider.Audience],
                OidcClientId = CodeFlow.ClientId,
                OidcScope = CodeFlow.Scope,
            }
        );
        await fleet.AddAsync("shop", "shop", 3);
        var member = (await fleet.Store.Members.ListAsync("shop", TestContext.Current.CancellationToken))[1];

        // Another host name makes the provider another site, as a real one is.
        var origin = $"http://localhost:{new Uri(fleet.Address).Port}";
        flow.RedirectUri = origin + "/ui/";
        var address = $"{origin}/ui/clusters/shop?instance={Uri.EscapeDataString(member.Key.ToString())}";
        await using var visit = await chromium.VisitAsync(origin);
        await visit.Page.GotoAsync(address);

        await SignInAsync("Deny", visit.Text("Sign-in failed: access_denied"));
        await SignInAsync("Other state", visit.Text("Sign-in failed: state_mismatch"));
        Assert.DoesNotContain(provider.Address + "/token", visit.Requests);
        await SignInAsync("Old code", visit.Text("Sign-in failed: invalid_grant"));
        flow.ValidForSeconds = -600;
        await SignInAsync("Allow", visit.Text("the token has expired"));
        flow.ValidForSeconds = 600;
        await SignInAsync("Allow", visit.Button("Pause alerts and failover …"));

        await visit.OpenAsync("status");
        await visit.Button("Sign out").ClickAsync();
        await visit.Button("Use a token instead").ClickAsync();
        await visit.Page.GetByRole(AriaRole.Textbox).WaitForAsync();
        Assert.Empty(visit.Problems);

        async Task SignInAsync(string choice, ILocator expected)
        {
            await visit.Button("Sign in").ClickAsync();
            await visit.Link(choice).ClickAsync();
            await expected.WaitForAsync();
            Assert.Equal(address, visit.Page.Url);
        }
    }
}
