using System.Net;
using System.Net.Sockets;

namespace Ham4Db.Topologies;

/// <summary>A loopback proxy that can hold back what its open connections send, as TCP does after a partition.</summary>
public sealed class DelayingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _delivery = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _accepted;
    private int _delayed;

    public DelayingProxy(int target)
    {
        _listener.Start();
        _ = AcceptAsync(target, _stop.Token);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Connections that are opened later are not affected.</summary>
    public void Delay() => Volatile.Write(ref _delayed, Volatile.Read(ref _accepted));

    /// <summary>Delivers what was held back, even if its sender has gone.</summary>
    public void Deliver() => _delivery.TrySetResult();

    public void Dispose()
    {
        _stop.Cancel();
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync(int target, CancellationToken stop)
    {
        while (true)
        {
            var client = await _listener.AcceptSocketAsync(stop);
            _ = ServeAsync(client, target, Interlocked.Increment(ref _accepted), stop);
        }
    }

    private async Task ServeAsync(Socket accepted, int target, int number, CancellationToken stop)
    {
        using var client = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await server.ConnectAsync(IPAddress.Loopback, target, stop);
        await Task.WhenAny(
            CopyAsync(client, server, number, stop),
            CopyAsync(server, client, number: int.MaxValue, stop)
        );
    }

    private async Task CopyAsync(Socket from, Socket to, int number, CancellationToken stop)
    {
        var buffer = new byte[65536];
        while (await from.ReceiveAsync(buffer, stop) is > 0 and var count)
        {
            if (number <= Volatile.Read(ref _delayed))
            {
                await _delivery.Task.WaitAsync(stop);
            }

            await to.SendAsync(buffer.AsMemory(0, count), stop);
        }
    }
}
