using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Ham4Db.Functions.Tests.Api.Access;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Ham4Db.Web.Tests.Support;

/// <summary>A provider's authorization code flow. It requires PKCE, and its page has a link for each outcome.</summary>
internal sealed class CodeFlow
{
    public const string ClientId = "web-ui";
    public const string Scope = "openid api://ham4db/use";

    private readonly ConcurrentDictionary<string, string> _challenges = new();

    /// <summary>The registered redirect URI.</summary>
    public string RedirectUri { get; set; } = "";

    /// <summary>The lifetime of the next tokens.</summary>
    public int ValidForSeconds { get; set; } = 600;

    public void Map(WebApplication app, LoopbackProvider provider)
    {
        app.MapGet("/tenant/authorize", (HttpRequest request) => Authorize(request.Query));
        app.MapPost("/tenant/token", async (HttpRequest request, HttpResponse response) =>
        {
            response.Headers.AccessControlAllowOrigin = new Uri(RedirectUri).GetLeftPart(UriPartial.Authority);
            return Redeem(await request.ReadFormAsync(), provider);
        });
    }

    private IResult Authorize(IQueryCollection query)
    {
        if (
            query["client_id"] != ClientId
            || query["scope"] != Scope
            || query["redirect_uri"] != RedirectUri
            || query["response_type"] != "code"
            || query["code_challenge_method"] != "S256"
        )
        {
            return Results.BadRequest();
        }

        var code = Guid.NewGuid().ToString("N");
        _challenges[code] = query["code_challenge"].ToString();
        var links = new Dictionary<string, string>
        {
            ["Allow"] = $"code={code}&state={query["state"]}",
            ["Deny"] = $"error=access_denied&state={query["state"]}",
            ["Other state"] = $"code={code}&state=other",
            ["Old code"] = $"code=old&state={query["state"]}",
        };
        var page = links.Select(link =>
            $"<p><a href='{RedirectUri}?{WebUtility.HtmlEncode(link.Value)}'>{link.Key}</a>"
        );
        return Results.Text(string.Concat(page), "text/html");
    }

    private IResult Redeem(IFormCollection form, LoopbackProvider provider)
    {
        _challenges.TryRemove(form["code"].ToString(), out var challenge);
        var verifier = Encoding.ASCII.GetBytes(form["code_verifier"].ToString());
        if (
            verifier.Length is < 43 or > 128
            || Base64Url.EncodeToString(SHA256.HashData(verifier)) != challenge
            || form["grant_type"] != "authorization_code"
            || form["client_id"] != ClientId
            || form["redirect_uri"] != RedirectUri
        )
        {
            return Results.BadRequest(new { error = "invalid_grant" });
        }

        var token = provider.Token(validForSeconds: ValidForSeconds, claims: [("roles", "operator")]);
        return Results.Json(new { access_token = token, token_type = "Bearer" });
    }
}
