using System.Net;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Instances;

/// <summary>Compares an address with the two ends of a server's replication channels.</summary>
internal static class ChannelEnds
{
    /// <returns>True for the server's own end, false for another member's, and null for neither.</returns>
    public static async Task<bool?> IsOwnAsync(Instance server, string host, CancellationToken cancellationToken)
    {
        var channels = server
            .Senders.Select(sender => sender.Channel)
            .Append(server.Receiver?.Channel)
            .OfType<Channel>()
            .Where(channel => channel.LocalAddress.Length > 0)
            .ToList();
        var addresses = IPAddress.TryParse(host, out var literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(host, cancellationToken);
        if (channels.Exists(channel => IsHost(channel.LocalAddress)))
        {
            return true;
        }

        return channels.Exists(channel => IsHost(channel.RemoteAddress)) ? false : null;

        bool IsHost(string end) => IPAddress.TryParse(end, out var address) && addresses.Contains(address);
    }
}
