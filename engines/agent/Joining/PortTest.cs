using System.Net;
using System.Net.Sockets;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>Tests the connections between hosts before their servers listen for them.</summary>
internal sealed class PortTest(TimeProvider time) : IDisposable
{
    private const int MostTargets = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan OpenFor = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly List<Socket> _listeners = [];
    private ITimer? _closing;

    /// <summary>A server that was just installed listens only on loopback, which looks like a closed port from outside.</summary>
    public void Listen(int port)
    {
        lock (_lock)
        {
            Close();

            var addresses = System
                .Net.NetworkInformation.NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(network => network.GetIPProperties().UnicastAddresses, (_, own) => own.Address)
                .Where(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal);
            _listeners.AddRange(addresses.Select(address => TryListen(new(address, port))).OfType<Socket>());
            _closing = time.CreateTimer(_ => Close(), state: null, OpenFor, System.Threading.Timeout.InfiniteTimeSpan);
        }
    }

    public void Close()
    {
        lock (_lock)
        {
            _closing?.Dispose();
            _listeners.ForEach(listener => listener.Dispose());
            _listeners.Clear();
        }
    }

    /// <returns>For each target that fails, the rest of a sentence about this host.</returns>
    public async Task<IEnumerable<string>> TestAsync(
        IEnumerable<SetupTarget> targets,
        CancellationToken cancellationToken
    )
    {
        var problems = await Task.WhenAll(
            targets.Take(MostTargets).Select(target => TestAsync(target, cancellationToken))
        );
        return problems.OfType<string>();
    }

    public void Dispose() => Close();

    private static Socket? TryListen(IPEndPoint endpoint)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(endpoint);
            socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            // The server listens there.
            socket.Dispose();
            return null;
        }
    }

    private async Task<string?> TestAsync(SetupTarget target, CancellationToken cancellationToken)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket
                .ConnectAsync(target.Host, target.Port, cancellationToken)
                .AsTask()
                .WaitAsync(Timeout, time, cancellationToken);
            return null;
        }
        catch (SocketException exception)
            when (exception.SocketErrorCode is SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData)
        {
            return $"cannot resolve the name {target.Host}.";
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException or ArgumentException)
        {
            return $"cannot connect to port {target.Port} of {target.Host}. Open that port.";
        }
    }
}
