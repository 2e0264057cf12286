using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Ham4Db.Engines.Shared.Joining;

/// <summary>Keeps a host from joining under another host's name, which a clone has in its files, or an operator types.</summary>
internal static class OwnName
{
    private static string Host => Dns.GetHostName().ToLowerInvariant();

    /// <param name="name">The name in this host's files.</param>
    /// <param name="cloneOptions">What a clone needs besides its own address.</param>
    /// <exception cref="JoinException">That name leads to another host.</exception>
    public static async Task EnsureAsync(string name, string cloneOptions = "")
    {
        if (await LeadsElsewhereAsync(name))
        {
            throw new JoinException(
                $"This host has the files of {name}, but that name leads to another host. If this is a clone, add '--address {Host}{cloneOptions}'. Otherwise add '--address {name}'."
            );
        }
    }

    /// <summary>Only the host that has one role under a name may take a second one under it.</summary>
    /// <param name="name">The name under which this host is to join.</param>
    /// <param name="role">The role that the other names have.</param>
    /// <param name="others">The names of the hosts that have that role.</param>
    /// <exception cref="JoinException">The name is one of those, and leads to another host.</exception>
    public static async Task EnsureNotAnothersAsync(string name, string role, IEnumerable<string> others)
    {
        if (others.Contains(name, StringComparer.OrdinalIgnoreCase) && await LeadsElsewhereAsync(name))
        {
            throw new JoinException(
                $"{name} is a {role} on another host. Use --address with this host's own name, such as {Host}."
            );
        }
    }

    private static async Task<bool> LeadsElsewhereAsync(string name)
    {
        if (name == Host)
        {
            return false;
        }

        var own = NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(network => network.GetIPProperties().UnicastAddresses, (_, unicast) => unicast.Address);
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(name);
            return !addresses.Any(IPAddress.IsLoopback) && !addresses.Intersect(own).Any();
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            // Only the other hosts must be able to resolve it.
            return false;
        }
    }
}
