using System.Net;

namespace Ham4Db.Functions.Configuration;

/// <summary>Parses <see cref="Ham4DbOptions.ZkAddress"/>.</summary>
internal static class ZooKeeperAddress
{
    private const int DefaultPort = 2181;

    /// <summary>The servers; null if an item is not <c>host</c> or <c>host:port</c>.</summary>
    public static IReadOnlyList<DnsEndPoint>? Parse(string text)
    {
        List<DnsEndPoint> servers = [];
        foreach (var item in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (
                !Uri.TryCreate($"zk://{item}", UriKind.Absolute, out var url)
                || url is not { PathAndQuery: "/", UserInfo: "", Fragment: "", Host.Length: > 0, Port: not 0 }
            )
            {
                return null;
            }

            servers.Add(new DnsEndPoint(url.IdnHost, url.Port < 0 ? DefaultPort : url.Port));
        }

        return servers;
    }
}
