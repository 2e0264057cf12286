using System.Net;
using System.Net.NetworkInformation;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Api;

/// <summary>
/// Knows by which names this service is called. To a browser, a page of another site whose name somebody makes lead here is one with this service: the name alone
/// tells them apart.
/// </summary>
internal static class OwnNames
{
    private const string Any = "*";

    // Nobody can have a name in these on the internet (RFC 6762, appendix G; .internal is reserved too).
    private static readonly string[] Private =
    [
        "localhost",
        "local",
        "internal",
        "intranet",
        "private",
        "corp",
        "home",
        "lan",
    ];

    // Whoever gives names there gives this machine its own.
    private static readonly Lazy<IReadOnlyList<string>> Domains = new(FindDomains);

    /// <summary>Whether a host of a request means this service: an address, a name that only the own network can give, or one of HTTPHostNames.</summary>
    public static bool Contains(string host, Ham4DbOptions options)
    {
        var name = host.TrimEnd('.');
        return IPAddress.TryParse(name.Trim('[', ']'), out _)
            || !name.Contains('.')
            || Private.Contains(name[(name.LastIndexOf('.') + 1)..], StringComparer.OrdinalIgnoreCase)
            || options.HTTPHostNames.Any(own =>
                own == Any || string.Equals(own, name, StringComparison.OrdinalIgnoreCase)
            )
            || Domains.Value.Any(domain => name.EndsWith("." + domain, StringComparison.OrdinalIgnoreCase));
    }

    private static IReadOnlyList<string> FindDomains()
    {
        try
        {
            var suffixes = NetworkInterface
                .GetAllNetworkInterfaces()
                .SelectMany(one =>
                    one.GetIPProperties().DnsSuffix.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
                );
            var machine = Dns.GetHostName();
            // A domain of one word, such as com, is nobody's own.
            return
            [
                .. suffixes
                    .Append(machine[(machine.IndexOf('.', StringComparison.Ordinal) + 1)..])
                    .Select(domain => domain.Trim('.'))
                    .Where(domain => domain.Contains('.'))
                    .Distinct(),
            ];
        }
        catch (Exception exception)
            when (exception
                    is NetworkInformationException
                        or PlatformNotSupportedException
                        or System.Net.Sockets.SocketException
            )
        {
            return [];
        }
    }
}
