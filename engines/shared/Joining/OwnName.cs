using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Ham4Db.Engines.Shared.Joining;

/// <summary>Recognizes the clone of a joined host or a manager, which has the original's name in its files.</summary>
internal static class OwnName
{
    /// <param name="name">The name in this host's files.</param>
    /// <param name="cloneOptions">What a clone needs besides its own address.</param>
    /// <exception cref="JoinException">That name leads to another host.</exception>
    public static async Task EnsureAsync(string name, string cloneOptions = "")
    {
        var host = Dns.GetHostName().ToLowerInvariant();
        if (name == host)
        {
            return;
        }

        var own = NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(network => network.GetIPProperties().UnicastAddresses, (_, unicast) => unicast.Address);
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(name);
            if (!addresses.Any(IPAddress.IsLoopback) && !addresses.Intersect(own).Any())
            {
                throw new JoinException(
                    $"This host has the files of {name}, but that name leads to another host. If this is a clone, add '--address {host}{cloneOptions}'. Otherwise add '--address {name}'."
                );
            }
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            // Only the other hosts must be able to resolve it.
        }
    }
}
