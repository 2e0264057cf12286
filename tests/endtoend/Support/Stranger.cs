using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Ham4Db.EndToEnd.Tests.Support;

/// <summary>A server that nobody is to speak to: it takes every connection, writes down that it came and what it said, and answers nothing.</summary>
public sealed class Stranger : IDisposable
{
    /// <summary>Where strangers listen: on this machine, beside the servers of the topology, which are at 127.0.0.1.</summary>
    public const string Host = "127.0.0.9";

    private readonly TcpListener _listener;
    private readonly ConcurrentQueue<string> _received = new();

    /// <param name="port">Its port; 0 for any.</param>
    public Stranger(int port = 0)
    {
        _listener = new TcpListener(IPAddress.Parse(Host), port);
        _listener.Start();
        _ = TakeAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>What came, a line for each connection and for each piece of what was sent.</summary>
    public IReadOnlyCollection<string> Received => _received;

    public void Dispose() => _listener.Dispose();

    private async Task TakeAsync()
    {
        try
        {
            while (true)
            {
                _ = ReadAsync(await _listener.AcceptTcpClientAsync());
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // It was closed.
        }
    }

    private async Task ReadAsync(TcpClient client)
    {
        using var _ = client;
        _received.Enqueue($"a connection to {Port}");
        var buffer = new byte[4096];
        try
        {
            while (await client.GetStream().ReadAsync(buffer) is > 0 and var read)
            {
                _received.Enqueue(Convert.ToHexString(buffer.AsSpan(0, read)));
            }
        }
        catch (IOException)
        {
            // That was all.
        }
    }
}
