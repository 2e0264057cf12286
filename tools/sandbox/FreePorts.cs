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

    private const int Remembered = 2_000;

    // A caller may choose several ports before it listens on any.
    private static readonly Queue<int> Recent = [];

    /// <summary>One that nobody listens on now.</summary>
    /// <param name="inARow">How many are free from it on.</param>
    public static int Choose(int inARow = 1)
    {
        lock (Recent)
        {
            while (true)
            {
                var ports = Enumerable.Range(Random.Shared.Next(First, End), inARow).ToList();
                if (ports.TrueForAll(port => !Recent.Contains(port) && IsFree(port)))
                {
                    ports.ForEach(Remember);
                    return ports[0];
                }
            }
        }
    }

    private static void Remember(int port)
    {
        Recent.Enqueue(port);
        if (Recent.Count > Remembered)
        {
            Recent.Dequeue();
        }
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
