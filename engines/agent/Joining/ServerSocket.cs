using System.Net.Sockets;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Joining;

/// <summary>One connection to a Unix socket on which the server's own unit has proven to listen.</summary>
/// <remarks>
/// The database account can put any listener at the socket's path, at any moment. The driver takes only a path, so it
/// gets one in a private directory, which leads to the connection that was checked.
/// </remarks>
internal sealed class ServerSocket : IAsyncDisposable
{
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;
    private const int Systemd = 1;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ham4db-");
    private readonly Socket _server = NewSocket();
    private readonly Socket _entrance = NewSocket();
    private readonly CancellationTokenSource _closing = new();
    private Task _relaying = Task.CompletedTask;

    /// <returns>The path for the driver.</returns>
    /// <exception cref="SocketException">Nothing listens there.</exception>
    /// <exception cref="ActionFailedException">Something else listens there.</exception>
    public async Task<string> OpenAsync(string path, string unit)
    {
        await _server.ConnectAsync(new UnixDomainSocketEndPoint(path), _closing.Token);
        var listener = FindListener();

        // With socket activation, systemd listens. A link could lead to its socket for another server.
        var isServer = listener == Systemd ? FindBoundPath() == path : SystemUnit.Of(listener) == unit;
        if (!isServer)
        {
            throw new ActionFailedException(
                $"Process {listener} listens on {path}, and does not belong to {unit}, so root does not log in there. End that process, and restart {unit}."
            );
        }

        var own = Path.Combine(_folder.FullName, "socket");
        _entrance.Bind(new UnixDomainSocketEndPoint(own));
        _entrance.Listen();
        _relaying = RelayAsync();
        return own;
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _relaying;
        _server.Dispose();
        _entrance.Dispose();
        _closing.Dispose();
        _folder.Delete(recursive: true);
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private int FindListener()
    {
        Span<byte> credentials = stackalloc byte[12];
        _server.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        return BitConverter.ToInt32(credentials);
    }

    // A socket remembers the path that it was given. A new one for the same handle asks the kernel.
    private string? FindBoundPath()
    {
        using var asking = new Socket(new SafeSocketHandle(_server.Handle, ownsHandle: false));
        return asking.RemoteEndPoint?.ToString();
    }

    private async Task RelayAsync()
    {
        try
        {
            using var driver = await _entrance.AcceptAsync(_closing.Token);
            await Task.WhenAll(CopyAsync(driver, _server), CopyAsync(_server, driver));
        }
        catch (OperationCanceledException)
        {
            // The driver has not connected.
        }
    }

    // It is not canceled, because the server logs an aborted connection if the driver's last packet is lost.
    private static async Task CopyAsync(Socket from, Socket to)
    {
        try
        {
            await using var input = new NetworkStream(from);
            await using var output = new NetworkStream(to);
            await input.CopyToAsync(output, CancellationToken.None);
        }
        catch (IOException)
        {
            // The driver reports a broken connection.
        }

        try
        {
            to.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // It is closed already.
        }
    }
}
