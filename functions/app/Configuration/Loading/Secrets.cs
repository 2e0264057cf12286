using System.Text.RegularExpressions;

namespace Ham4Db.Functions.Configuration;

/// <summary>Lists the configured secrets, so that they can be removed from the output of other programs.</summary>
internal static partial class Secrets
{
    /// <summary>Every secret value, and every part of one that a program could print alone.</summary>
    public static IEnumerable<string> Of(Ham4DbOptions options) =>
        OptionKey
            .All.Where(key => key.Rule.Secret && !key.IsSame(options, OptionKey.Defaults))
            .SelectMany(key => ValuesOf(key.Get(options)))
            .SelectMany(WithParts);

    /// <summary>The secrets in the value of a secret setting.</summary>
    /// <exception cref="NotSupportedException">A setting of a new type must not leak unnoticed.</exception>
    internal static IEnumerable<string> ValuesOf(object setting) =>
        setting switch
        {
            string text => [text],
            IReadOnlyDictionary<string, string> tokens => tokens.Values,
            IReadOnlyList<TopologyCredentials> accounts => accounts.Select(account => account.Password),
            IReadOnlyList<PgBouncerAdmin> admins => admins.Select(admin => admin.Password),
            IReadOnlyList<ProxySqlAdmin> admins => admins.Select(admin => admin.Password),
            IReadOnlyList<WebhookEndpoint> endpoints => endpoints.SelectMany(ValuesOf),

            // These are the hooks' own commands, which print what they like.
            IReadOnlyList<string> => [],
            _ => throw new NotSupportedException($"The secrets in a {setting.GetType()} are not known."),
        };

    private static IEnumerable<string> ValuesOf(WebhookEndpoint endpoint) =>
        [endpoint.Url, endpoint.Proxy, endpoint.RoutingKey, .. endpoint.Secrets, .. endpoint.Headers.Values];

    private static IEnumerable<string> WithParts(string secret) =>
        Part.Matches(secret)
            .Select(match => match.Groups["part"].Value)
            .SelectMany(part => new[] { part, Uri.UnescapeDataString(part) })
            .Prepend(secret);

    // The password of a URL, the key of a connection string, and the credentials of an Authorization header.
    [GeneratedRegex(
        @"://[^:/@]*:(?<part>[^/]+)@|(?:password|AccountKey|sig|token)=(?<part>[^;&]+)|\A(?:Bearer|Basic) (?<part>\S+)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Part { get; }
}
