using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>Connects to a router's administrative interface.</summary>
internal static class RouterSocket
{
    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromMilliseconds(500);

    /// <param name="admin">The interface.</param>
    /// <param name="requestTls">What the protocol exchanges before a TLS handshake; null for nothing.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static async Task<Stream> ConnectAsync(
        RouterAdmin admin,
        Func<Stream, CancellationToken, Task>? requestTls,
        CancellationToken cancellationToken
    )
    {
        var isLocal = admin.Address.StartsWith('/');
        _ = RouterText.TryParseAddress(admin.Address, 0, out var address);
        EndPoint endpoint = isLocal
            ? new UnixDomainSocketEndPoint(admin.Address)
            : new DnsEndPoint(address.Host, address.Port);
        var socket = isLocal
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            var stream = new NetworkStream(socket, ownsSocket: true);
            if (isLocal || admin.CAFile.Length == 0)
            {
                return stream;
            }

            if (requestTls is not null)
            {
                await requestTls(stream, cancellationToken);
            }

            var secure = new SslStream(stream);
            await SecureAsync(secure, RouterTls.OptionsFor(admin, address.Host), cancellationToken);
            return secure;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The addresses of a host; none if it cannot be resolved quickly.</summary>
    public static async Task<string[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(host, cancellationToken)
                .WaitAsync(ResolveTimeout, cancellationToken);
            return [.. addresses.Select(address => address.ToString())];
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }

    private static async Task SecureAsync(
        SslStream stream,
        SslClientAuthenticationOptions options,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await stream.AuthenticateAsClientAsync(options, cancellationToken);
        }
        catch (AuthenticationException exception)
        {
            throw new IOException(
                $"TLS failed; check that this port speaks TLS, and that CAFile holds its CA: {exception.GetBaseException().Message}",
                exception
            );
        }
    }
}
