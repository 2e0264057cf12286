using System.Net.Sockets;
using System.Text;
using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.Fencing;

/// <summary>Has systemd kill an agent that hangs. The unit then runs <see cref="HungAgentFence"/>, and restarts the agent.</summary>
internal sealed class SystemdWatchdog(string path, FencingOptions options) : IWatchdog, IDisposable
{
    private static readonly TimeSpan ShortestIdleTimeout = TimeSpan.FromSeconds(30);

    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified)
    {
        Blocking = false,
    };

    /// <summary>The variables with which systemd addresses the agent. A server that the agent starts must not inherit them.</summary>
    public static IReadOnlyList<string> Variables { get; } = ["NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"];

    /// <summary>The socket of systemd; null unless the unit enables the watchdog for this process.</summary>
    public static string? FindSocket()
    {
        var isEnabled = Environment.GetEnvironmentVariable("WATCHDOG_USEC") is not null;
        var isOwn =
            Environment.GetEnvironmentVariable("WATCHDOG_PID") is not { } pid || pid == $"{Environment.ProcessId}";
        return isEnabled && isOwn ? Environment.GetEnvironmentVariable("NOTIFY_SOCKET") : null;
    }

    public void Feed(TimeSpan? deadline)
    {
        var timeout = deadline ?? (options.Lease > ShortestIdleTimeout ? options.Lease : ShortestIdleTimeout);
        var message = Encoding.ASCII.GetBytes($"WATCHDOG_USEC={(long)timeout.TotalMicroseconds}\nWATCHDOG=1\n");
        try
        {
            // "@" stands for the abstract namespace.
            _socket.SendTo(message, new UnixDomainSocketEndPoint(path is ['@', .. var name] ? $"\0{name}" : path));
        }
        catch (SocketException)
        {
            // systemd is busy or restarting. The next message follows in a moment.
        }
    }

    public void Dispose() => _socket.Dispose();
}
