using Ham4Db.Functions.Configuration;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Ham4Db.Functions.Api;

/// <summary>Tells changes that somebody wants from those that a browser asks for because another site's page makes it.</summary>
internal static class CrossSite
{
    private const string Foreign =
        "the browser reports that a page of another site made this request. Changes are accepted from this site's own pages, and from scripts.";

    private const string Unsaid =
        "a browser requested this change without identifying its origin, which browsers omit over plain http, so it may come from another site. "
        + $"Use the web UI, ham4db or a script such as curl, or connect over https; {nameof(Ham4DbOptions.HTTPAllowBrowserLinks)}: true allows such requests.";

    /// <summary>Why a change is not accepted, as a sentence; null if it is. Clients of scripts send nothing of what is looked at here, and a page can take none of it away.</summary>
    public static string? WhyNot(HttpRequest request, Ham4DbOptions options)
    {
        var headers = request.Headers;
        // What the browser says itself holds behind proxies that change the host too. It says so to https and loopback addresses only, for which no other site's name can pass.
        if (headers["Sec-Fetch-Site"].ToString() is { Length: > 0 } site)
        {
            return site is "same-origin" or "none" ? null : Foreign;
        }
        var hosts = Hosts(request);
        if (headers.Origin.ToString() is { Length: > 0 } origin)
        {
            if (!IsOwn(origin, request.Scheme, hosts))
            {
                return Foreign;
            }
            // Nobody else has a certificate for the name.
            return origin.StartsWith("https:", StringComparison.OrdinalIgnoreCase) ? null : WhyNot(hosts, options);
        }

        if (!IsBrowser(headers))
        {
            return null;
        }
        return options.HTTPAllowBrowserLinks || IsOwn(headers.Referer.ToString(), request.Scheme, hosts)
            ? WhyNot(hosts, options)
            : Unsaid;
    }

    // Where somebody signs in, a browser does it for the name that they know, and not for another one that leads here.
    private static string? WhyNot(HostString[] hosts, Ham4DbOptions options)
    {
        if (!AuthenticationMethods.IsNone(options.AuthenticationMethod) && options.HTTPHostNames.Count == 0)
        {
            return null;
        }
        return Array.Find(hosts, host => !OwnNames.Contains(host.Host, options)) is { HasValue: true } strange
            ? $"a browser requested this change through the host name {strange.Host}, which any site could point at this service. "
                + $"If the name belongs to this service, add it to {nameof(Ham4DbOptions.HTTPHostNames)} and run reload-configuration; the web UI needs no entry when opened by this machine's address or over https."
            : null;
    }

    // A proxy may have changed the host and say so. Another site's page can say nothing of the kind.
    private static HostString[] Hosts(HttpRequest request) =>
        [
            request.Host,
            .. request
                .Headers["X-Forwarded-Host"]
                .ToString()
                .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Select(host => new HostString(host)),
        ];

    private static bool IsBrowser(IHeaderDictionary headers)
    {
        // Node and Deno send this language, and with it what no page can make a browser send over plain http.
        if (
            headers.AcceptLanguage == "*"
            && (headers.ContainsKey("Sec-Fetch-Mode") || Holds(headers.AcceptEncoding, "br"))
        )
        {
            return false;
        }
        // A page can make the language empty, but not keep it back.
        return headers.ContainsKey("Accept-Language")
            || headers.ContainsKey("Upgrade-Insecure-Requests")
            || headers.ContainsKey("Referer");
    }

    private static bool Holds(StringValues list, string word) =>
        list.ToString().Split(',', StringSplitOptions.TrimEntries).Contains(word);

    private static bool IsOwn(string address, string scheme, HostString[] hosts) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && Array.Exists(hosts, host =>
            string.Equals(uri.Authority, Authority(scheme, host), StringComparison.OrdinalIgnoreCase)
        );

    // An origin leaves out its scheme's own port, a host header may not.
    private static string Authority(string scheme, HostString host) =>
        Uri.TryCreate($"{scheme}://{host.Value}", UriKind.Absolute, out var uri) ? uri.Authority : "";
}
