using System.Diagnostics;
using System.Net.Sockets;

namespace Ham4Db.Engines.Shared;

/// <summary>
/// Notices the end of a partition quickly. TCP doubles the pause between the packets of one connection attempt, so a
/// long attempt would miss a returning primary for up to 16 s. Attempts that never arrive cost the server nothing.
/// </summary>
internal static class TcpRoute
{
    private static readonly TimeSpan Attempt = TimeSpan.FromMilliseconds(300);

    /// <summary>Waits until one of the addresses accepts or refuses a TCP connection.</summary>
    /// <returns>False if none did within <paramref name="limit"/>.</returns>
    public static async Task<bool> WaitAsync(IReadOnlyList<string> hosts, int port, TimeSpan limit)
    {
        var started = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(started) < limit)
        {
            var answers = await Task.WhenAll(hosts.Select(host => AnswersAsync(host, port)));
            if (answers.Contains(true))
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<bool> AnswersAsync(string host, int port)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var timeout = new CancellationTokenSource(Attempt);
        try
        {
            await socket.ConnectAsync(host, port, timeout.Token);
            return true;
        }
        catch (SocketException)
        {
            // The real attempt that follows reports the error.
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
