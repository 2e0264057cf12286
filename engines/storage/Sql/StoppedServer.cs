using System.Net.Sockets;

namespace Ham4Db.Storage;

/// <summary>Tells a server that has stopped from one that is silent. The drivers report both in the same way.</summary>
internal static class StoppedServer
{
    // The listening socket of a dying process can outlive its connections by a moment.
    private const int Attempts = 3;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Whether the server's host refuses connections to its port.</summary>
    public static async Task<bool> RefusesAsync(StoreHost host, TimeProvider time)
    {
        using var limit = new CancellationTokenSource(Timeout, time);
        try
        {
            for (var attempt = 0; attempt < Attempts; attempt++)
            {
                using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(host.Name, host.Port, limit.Token);
                await Task.Delay(Pause, time, limit.Token);
            }

            return false;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            return exception is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }
}
