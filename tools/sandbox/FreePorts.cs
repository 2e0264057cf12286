using System.Net;
using System.Net.Sockets;

namespace Ham4Db.Topologies;

/// <summary>
/// Ports below the range that the kernel gives to outgoing connections: a server that is down for a while
/// must find its port free again when it comes back.
/// </summary>
public static class FreePorts
{
    private const int First = 20_000;
    private const int End = 32_000;

    private const int Remembered = 500;

    // A caller may listen long after it has chosen a port, and other processes choose ports meanwhile.
    private static readonly Queue<Socket> Claims = [];

    /// <summary>One that nobody listens on now.</summary>
    /// <param name="inARow">How many are free from it on.</param>
    public static int Choose(int inARow = 1)
    {
        lock (Claims)
        {
            while (true)
            {
                var ports = Enumerable.Range(Random.Shared.Next(First, End), inARow).ToList();
                if (ports.TrueForAll(port => IsFree(port) && TryClaim(port)))
                {
                    return ports[0];
                }
            }
        }
    }

    // The name of an abstract socket is unique among all processes, and is released when its process ends.
    private static bool TryClaim(int port)
    {
        var claim = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            claim.Bind(new UnixDomainSocketEndPoint($"\0ham4db-port-{port}"));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            claim.Dispose();
            return false;
        }

        Claims.Enqueue(claim);
        if (Claims.Count > Remembered)
        {
            Claims.Dequeue().Dispose();
        }

        return true;
    }

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Any, port));
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
