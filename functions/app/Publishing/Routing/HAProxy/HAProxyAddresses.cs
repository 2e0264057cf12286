using System.Net;

namespace Ham4Db.Functions.Publishing;

/// <summary>Lets HAProxy follow a host name. It reads /etc/hosts only at its start, and DNS only with resolvers.</summary>
internal static class HAProxyAddresses
{
    /// <summary>The commands that give each server the address at which this manager reaches its name.</summary>
    /// <param name="servers">The servers of all of the cluster's backends.</param>
    /// <param name="reached">The members that respond to the manager, which proves its addresses current.</param>
    /// <param name="addressesOf">What the manager resolves a name to; none if that is unknown.</param>
    public static IEnumerable<string> Follow(
        IEnumerable<HAProxyServer> servers,
        IReadOnlyList<InstanceKey> reached,
        Func<string, IReadOnlyList<IPAddress>> addressesOf
    )
    {
        var named = servers
            .Where(server => server.Member is { } key && IsListedByName(server, key) && reached.Contains(key))
            .Select(server => (server.Path, Listed: IPAddress.Parse(server.Address), Current: addressesOf(server.Fqdn)))
            .ToList();

        // A router on another network may know every name by another address.
        if (!named.Exists(server => server.Current.Contains(server.Listed)))
        {
            return [];
        }

        return named
            .Where(server => !server.Current.Contains(server.Listed))
            .SelectMany(
                server => server.Current.Where(address => IsAlike(address, server.Listed)).Take(1),
                (server, address) => $"set server {server.Path} addr {address}"
            );
    }

    private static bool IsListedByName(HAProxyServer server, InstanceKey key) =>
        key.Host.Equals(server.Fqdn, StringComparison.OrdinalIgnoreCase) && IPAddress.TryParse(server.Address, out _);

    // HAProxy cannot change the family, and Debian resolves a host's own name to a loopback address.
    private static bool IsAlike(IPAddress address, IPAddress listed) =>
        address.AddressFamily == listed.AddressFamily && IPAddress.IsLoopback(address) == IPAddress.IsLoopback(listed);
}
