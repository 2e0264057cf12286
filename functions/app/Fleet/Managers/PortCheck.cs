using System.Net.Sockets;

namespace Ham4Db.Functions.Fleet;

/// <summary>Tests whether another manager's port accepts connections. The simulator replaces it.</summary>
public class PortCheck(TimeProvider time)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether the process behind a URL runs. The kernel also accepts connections for one that hangs, so this sends a
    /// request. A port with TLS responds by closing the connection.
    /// </summary>
    public virtual async Task<bool> RespondsAsync(string address)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var uri) || uri.Port <= 0)
        {
            return false;
        }

        using var limit = new Deadline(ResponseTimeout, time, CancellationToken.None);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(uri.IdnHost, uri.Port, limit.Token);
            await socket.SendAsync("GET /health/live HTTP/1.0\r\n\r\n"u8.ToArray(), limit.Token);
            await socket.ReceiveAsync(new byte[1], limit.Token);
            return true;
        }
        catch (Exception exception)
            when (exception is SocketException or OperationCanceledException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Connects to the port of a URL, and closes the connection.</summary>
    public virtual async Task<SocketError> ConnectAsync(string address, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var uri) || uri.Port <= 0)
        {
            return SocketError.HostNotFound;
        }

        using var limit = new Deadline(ConnectTimeout, time, cancellationToken);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(uri.IdnHost, uri.Port, limit.Token);
            return SocketError.Success;
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode;
        }
        catch (Exception exception) when (exception is OperationCanceledException or ArgumentException)
        {
            return SocketError.TimedOut;
        }
    }
}
