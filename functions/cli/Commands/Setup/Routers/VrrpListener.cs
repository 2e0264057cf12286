using System.ComponentModel;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>What the holder of a virtual IP announces every second.</summary>
/// <param name="Sender">The holder's own address.</param>
/// <param name="Id">The virtual router ID.</param>
/// <param name="Addresses">The addresses that it holds.</param>
internal sealed record VrrpAdvertisement(IPAddress Sender, int Id, IReadOnlyList<IPAddress> Addresses)
{
    private const int HeaderBytes = 8;
    private const int AddressBytes = 4;
    private const int SenderOffset = 12;

    /// <summary>Reads an IPv4 packet of VRRP version 2 or 3; null if it is too short.</summary>
    public static VrrpAdvertisement? Parse(byte[] packet)
    {
        var start = packet is [var first, ..] ? (first & 0x0f) * 4 : 0;
        if (start < SenderOffset + AddressBytes || packet.Length < start + HeaderBytes)
        {
            return null;
        }

        var addresses = packet[(start + HeaderBytes)..]
            .Chunk(AddressBytes)
            .Take(packet[start + 3])
            .Where(bytes => bytes.Length == AddressBytes)
            .Select(bytes => new IPAddress(bytes));
        return new(new(packet.AsSpan(SenderOffset, AddressBytes)), packet[start + 1], [.. addresses]);
    }
}

/// <summary>Receives the advertisements that this host's firewall would let through to keepalived. It sends nothing.</summary>
internal sealed class VrrpListener : IDisposable
{
    private const int Internet = 2;
    private const int Raw = 3;
    private const int Protocol = 112;

    private static readonly IPAddress Group = IPAddress.Parse("224.0.0.18");

    private readonly Socket _socket;

    /// <exception cref="CliException">This host allows no raw sockets.</exception>
    public VrrpListener(int interfaceIndex)
    {
        // .NET opens sockets only for the protocols that it knows.
        var handle = OpenSocket(Internet, Raw, Protocol);
        if (handle < 0)
        {
            throw new CliException(
                ExitCodes.Refused,
                $"This host cannot use VRRP, which keepalived needs: {new Win32Exception().Message}."
            );
        }

        _socket = new(new SafeSocketHandle(handle, ownsHandle: true));
        _socket.SetSocketOption(
            SocketOptionLevel.IP,
            SocketOptionName.AddMembership,
            new MulticastOption(Group, interfaceIndex)
        );
    }

    /// <summary>The first advertisement with an ID or an address, including earlier ones; null if none comes in time.</summary>
    public async Task<VrrpAdvertisement?> AwaitAsync(
        int id,
        IPAddress address,
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(patience);
        var buffer = new byte[ushort.MaxValue];
        try
        {
            while (true)
            {
                var length = await _socket.ReceiveAsync(buffer, limit.Token);
                if (
                    VrrpAdvertisement.Parse(buffer[..length]) is { } heard
                    && (heard.Id == id || heard.Addresses.Contains(address))
                )
                {
                    return heard;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    public void Dispose() => _socket.Dispose();

    [DllImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static extern int OpenSocket(int domain, int type, int protocol);
}
