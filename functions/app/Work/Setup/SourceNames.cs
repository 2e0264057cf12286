using System.Net.Sockets;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Finds out which joined host a replica means, if it names its source by an address or by another name.</summary>
internal static class SourceNames
{
    /// <returns>For each source that is no joined name, the one joined host with the same address, if there is one.</returns>
    public static async Task<Dictionary<string, string>> FindAsync(
        INameService names,
        IReadOnlyList<string> hosts,
        IEnumerable<string> sources,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, string> found = [];
        foreach (var source in sources.Except(hosts, StringComparer.OrdinalIgnoreCase))
        {
            var addresses = await ResolveAsync(source);
            var same = (await Task.WhenAll(hosts.Select(ResolveAsync)))
                .Zip(hosts)
                .Where(host => host.First.Overlaps(addresses));
            if (same.ToList() is [var only])
            {
                found[source] = only.Second;
            }
        }

        return found;

        async Task<HashSet<System.Net.IPAddress>> ResolveAsync(string host)
        {
            try
            {
                return [.. await names.GetAddressesAsync(host, cancellationToken)];
            }
            catch (Exception exception) when (exception is SocketException or ArgumentException)
            {
                return [];
            }
        }
    }
}
