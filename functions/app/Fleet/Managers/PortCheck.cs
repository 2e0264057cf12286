using System.Net.Sockets;

namespace Ham4Db.Functions.Fleet;

/// <summary>Tests whether another manager's port accepts connections. The simulator replaces it.</summary>
public class PortCheck(TimeProvider time)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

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
