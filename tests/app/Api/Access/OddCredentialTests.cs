using System.Net;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Microsoft.IdentityModel.Tokens;

namespace Ham4Db.Functions.Tests.Api.Access;

/// <summary>Every way to sign in with credentials that are empty, broken, expired or endless: they are refused in words, and whoever has the right ones is let in as before.</summary>
public sealed class OddCredentialTests
{
    // A server takes 32 KB of headers in all.
    private static readonly string Long = new('x', 20_000);
    private static readonly string Endless = new('x', 40_000);

    [Theory]
    [InlineData("basic")]
    [InlineData("multi")]
    public Task Basic_and_multi(string method) =>
        TryAsync(
            options =>
                options with
                {
                    AuthenticationMethod = method,
                    HTTPAuthUser = "dba",
                    HTTPAuthPassword = "s3cret",
                    HTTPReadOnlyPassword = "0nly",
                },
            Callers.Basic("dba", "s3cret"),
            [
                .. Authorizations(
                    "Basic",
                    "",
                    "=",
                    "====",
                    "ZGJh",
                    "ZGJhOnMzY3JldA",
                    "ZGJhOnMzY3JldA==x",
                    "ZGJhOnMzY3JldA== ZGJhOnMzY3JldA==",
                    Encoded([0xff, 0xfe, (byte)':', 0xff]),
                    Encoded("dba:s3cret\0"u8),
                    Encoded(":"u8),
                    Encoded("dba:"u8),
                    Encoded(":s3cret"u8),
                    Encoded("dba:s3cret "u8)
                ),
                [("Authorization", "dba:s3cret")],
                [Callers.Basic("dba", "s3cret"), Callers.Basic("dba", "s3cret")],
                [Callers.Basic(Long[..7000], "s3cret")],
                [Callers.Basic("dba", Long[..7000])],
            ]
        );

    [Fact]
    public Task Token() =>
        TryAsync(
            options => options.WithTokens(),
            Callers.Bearer(Callers.Admin),
            [
                .. Authorizations(
                    "Bearer",
                    "",
                    " ",
                    "\"\"",
                    "null",
                    Callers.Admin + ",",
                    Callers.Admin + " " + Callers.Admin,
                    Callers.Admin[..^1],
                    Callers.Admin.ToUpperInvariant(),
                    Long
                ),
                .. Authorizations("Token", Callers.Admin),
                [("Authorization", Callers.Admin)],
                [Callers.Bearer(Callers.Admin), Callers.Bearer(Callers.Admin)],
            ]
        );

    [Fact]
    public Task Proxy() =>
        TryAsync(
            options => options with { AuthenticationMethod = "proxy" },
            ("X-Forwarded-User", "alice"),
            [
                [("X-Forwarded-User", "")],
                [("X-Forwarded-User", "alice,bob")],
                [("X-Forwarded-User", "alice"), ("X-Forwarded-User", "bob")],
                [("X-Forwarded-User", "alice\u0001")],
                [("X-Forwarded-User", Long)],
                [("X-Forwarded-Groups", "dba")],
                [Callers.Basic("alice", "")],
            ]
        );

    [Fact]
    public async Task OpenID()
    {
        await using var provider = await LoopbackProvider.StartAsync();
        var right = provider.Token(claims: [("roles", new[] { "admin" })]);
        var parts = right.Split('.');
        string Part(string json) => Base64UrlEncoder.Encode(json);
        await TryAsync(
            options =>
                options with
                {
                    AuthenticationMethod = "oidc",
                    OidcAuthority = provider.Address,
                    OidcAudiences = [LoopbackProvider.Audience],
                },
            Callers.Bearer(right),
            Authorizations(
                "Bearer",
                "",
                ".",
                "..",
                "....",
                "a.b.c",
                right + ".",
                right + "." + right,
                parts[0] + "." + parts[1],
                parts[0] + "." + parts[1] + ".",
                parts[0] + ".." + parts[2],
                provider.Token(validForSeconds: -3600),
                provider.Token(audience: ""),
                provider.Token(key: LoopbackProvider.StrangersKey("first")),
                Part("{") + "." + parts[1] + "." + parts[2],
                Part("""{"alg":"RS256","kid":{"a":1}}""") + "." + parts[1] + "." + parts[2],
                Part("""{"alg":"none"}""") + "." + parts[1] + ".",
                parts[0] + "." + Part(new string('[', 5000)) + "." + parts[2],
                parts[0] + "." + Part("""{"exp":"tomorrow","sub":[]}""") + "." + parts[2],
                parts[0] + "." + Part("""{"exp":1e999}""") + "." + parts[2],
                Long,
                Long + "." + Long[..5000] + ".x"
            )
        );
    }

    private static IEnumerable<(string, string)[]> Authorizations(string scheme, params string[] values) =>
        [
            [("Authorization", scheme)],
            .. values.Select(value => new[] { ("Authorization", $"{scheme} {value}") }),
        ];

    private static string Encoded(ReadOnlySpan<byte> bytes) => Convert.ToBase64String(bytes);

    private static async Task TryAsync(
        Func<Ham4DbOptions, Ham4DbOptions> configure,
        (string, string) right,
        IEnumerable<(string, string)[]> wrong
    )
    {
        await using var host = await ApiHost.StartAsync(configure);
        var problems = new List<string>();
        foreach (var headers in wrong)
        {
            foreach (var path in new[] { "/api/clusters", "/api/v2/clusters" })
            {
                var reply = await host.GetAsync(path, headers);
                var shown = string.Join(
                    " + ",
                    headers.Select(header => $"{header.Item1}: {header.Item2[..Math.Min(80, header.Item2.Length)]}")
                );
                // A server refuses control characters in a header itself.
                var isRight =
                    reply.Status == HttpStatusCode.BadRequest
                        ? headers.Any(header => header.Item2.Any(char.IsControl))
                        : reply.Status == HttpStatusCode.Unauthorized
                            && reply.Text.Contains("Unauthorized", StringComparison.Ordinal);
                if (!isRight)
                {
                    problems.Add($"{shown}: {reply.Status} {reply.Text}");
                }
                if (
                    headers.Any(header =>
                        header.Item2.Length > 12
                        && reply.Text.Contains(
                            header.Item2[(header.Item2.IndexOf(' ', StringComparison.Ordinal) + 1)..],
                            StringComparison.Ordinal
                        )
                    )
                )
                {
                    problems.Add($"{shown} is in the answer");
                }
            }
        }

        Assert.Equal([], problems);
        Assert.Equal((HttpStatusCode)431, (await host.GetAsync("/api/clusters", (right.Item1, Endless))).Status);
        Assert.Equal(HttpStatusCode.OK, (await host.GetAsync("/api/clusters", right)).Status);
        Assert.Equal("OK", (await host.GetAsync("/api/_ping", ("Authorization", "Basic ?"))).Raw.GetString());
    }
}
