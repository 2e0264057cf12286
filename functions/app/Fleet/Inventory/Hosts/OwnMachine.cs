using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Knows a server of this machine by each of the machine's own names and addresses. Nothing is connected to, and no name of another machine is asked for.
/// </summary>
/// <param name="names">Addresses of names.</param>
/// <param name="listeners">What is listened on; null for what the system says.</param>
public sealed class OwnMachine(INameService names, Func<IEnumerable<IPEndPoint>>? listeners = null)
{
    private const string LocalHost = "localhost";

    private readonly Func<IEnumerable<IPEndPoint>> _listeners = listeners
        ?? IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners;

    /// <summary>The one of the known instances that is surely the server at an address; null where none is.</summary>
    /// <param name="address">The address.</param>
    /// <param name="known">Instances with its port.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<InstanceKey?> FindAsync(
        InstanceKey address,
        IEnumerable<InstanceKey> known,
        CancellationToken cancellationToken
    )
    {
        var own = new Lazy<HashSet<IPAddress>>(OwnAddresses);
        var meant = await AddressesAsync(address.Host, own, cancellationToken);
        if (meant.Count == 0)
        {
            return null;
        }
        List<InstanceKey> found = [];
        foreach (var key in known)
        {
            var there = await AddressesAsync(key.Host, own, cancellationToken);
            if (there.Count > 0 && (there.Intersect(meant).Any() || IsOnAll(address.Port)))
            {
                found.Add(key);
            }
        }

        return found is [var only] ? only : null;
    }

    // One process has the port on every address of the machine.
    private bool IsOnAll(int port)
    {
        try
        {
            var there = _listeners().Where(listener => listener.Port == port).ToList();
            return there.Count > 0
                && there.All(listener =>
                    listener.Address.Equals(IPAddress.Any) || listener.Address.Equals(IPAddress.IPv6Any)
                );
        }
        catch (Exception exception)
            when (exception is NetworkInformationException or PlatformNotSupportedException or IOException)
        {
            return false;
        }
    }

    // None for another machine.
    private async Task<IReadOnlyCollection<IPAddress>> AddressesAsync(
        string host,
        Lazy<HashSet<IPAddress>> own,
        CancellationToken cancellationToken
    )
    {
        if (IPAddress.TryParse(host, out var address))
        {
            return IsOwn(address) ? [address] : [];
        }
        if (!IsOwnName(host))
        {
            return [];
        }
        try
        {
            var found = await names.GetAddressesAsync(host, cancellationToken);
            return found.All(IsOwn) ? found : [];
        }
        catch (SocketException)
        {
            return [];
        }

        bool IsOwn(IPAddress one) => IPAddress.IsLoopback(one) || own.Value.Contains(one);
    }

    private static bool IsOwnName(string host) =>
        host.Equals(LocalHost, StringComparison.OrdinalIgnoreCase)
        || FirstPart(host).Equals(FirstPart(Dns.GetHostName()), StringComparison.OrdinalIgnoreCase);

    private static string FirstPart(string host) => host.Split('.')[0];

    private static HashSet<IPAddress> OwnAddresses()
    {
        try
        {
            return NetworkInterface
                .GetAllNetworkInterfaces()
                .SelectMany(one => one.GetIPProperties().UnicastAddresses)
                .Select(one => one.Address)
                .ToHashSet();
        }
        catch (Exception exception) when (exception is NetworkInformationException or PlatformNotSupportedException)
        {
            return [];
        }
    }
}
