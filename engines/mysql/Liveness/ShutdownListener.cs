using System.Diagnostics;
using System.Net.Sockets;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.Shared;

namespace Ham4Db.Engines.MySql.Liveness;

/// <summary>
/// Finds out how a server ends a connection. An idle connection sees the same after a shutdown and after a kill, so
/// this one sleeps on the server. It opens no table and holds no lock, and each statement is too short to count as a
/// long query for backup tools.
/// </summary>
internal static class ShutdownListener
{
    private const string KeepOutOfSlowLog = "SET SESSION long_query_time = 3600";

    // In a select list or in DO, an interrupted SLEEP returns a value instead of the error.
    private const string InterruptibleSleep = "SELECT 1 FROM DUAL WHERE SLEEP(2)";

    // One runs. Of the others, one is still unread while the answer to the first is on its way.
    private const int QueuedSleeps = 3;
    private const int HeaderLength = 4;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ShortestSleep = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromSeconds(1);

    // The packet header (length, sequence number), COM_QUERY and the statement.
    private static readonly byte[] SleepPacket = [12, 0, 0, 0, 3, .. "DO SLEEP(2)"u8];

    /// <summary>Waits until the connection ends or the token is canceled.</summary>
    public static async Task<ConnectionEnding> ListenAsync(
        ServerConnection connection,
        CancellationToken cancellationToken
    )
    {
        if (connection.Dialect.IsBinlogServer)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return ConnectionEnding.Unknown;
        }

        try
        {
            await connection.QueryAsync(KeepOutOfSlowLog, AnswerTimeout, cancellationToken);
            return connection.Dialect.IsMariaDb
                ? await ListenForCloseAsync(connection, cancellationToken)
                : await ListenForErrorAsync(connection, cancellationToken);
        }
        catch (InstanceUnreachableException exception)
        {
            return exception.Failure switch
            {
                { IsRestarting: true } => ConnectionEnding.Orderly,
                { Kind: ProbeFailureKind.Disconnected } => ConnectionEnding.Abrupt,
                _ => ConnectionEnding.Unknown,
            };
        }
        catch (OperationCanceledException)
        {
            return ConnectionEnding.Unknown;
        }
    }

    /// <summary>MySQL answers a running statement with error 1053 when it shuts down.</summary>
    private static async Task<ConnectionEnding> ListenForErrorAsync(
        ServerConnection connection,
        CancellationToken cancellationToken
    )
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var sent = Stopwatch.GetTimestamp();
            await connection.QueryAsync(InterruptibleSleep, AnswerTimeout, CancellationToken.None);
            await PauseIfRefusedAsync(sent);
        }

        return ConnectionEnding.Unknown;
    }

    /// <summary>
    /// MariaDB sends no error: it calls shutdown() on the socket first, which sends FIN. When a process is killed, the
    /// kernel sends FIN too, unless the socket holds unread data; then it sends RST. So further statements are always
    /// queued behind the one that sleeps. The driver cannot do that, and they are written to its stream.
    /// </summary>
    private static async Task<ConnectionEnding> ListenForCloseAsync(
        ServerConnection connection,
        CancellationToken cancellationToken
    )
    {
        if (connection.Stream is not { } stream)
        {
            return ConnectionEnding.Unknown;
        }

        try
        {
            for (var i = 0; i < QueuedSleeps; i++)
            {
                await stream.WriteAsync(SleepPacket, cancellationToken);
            }

            while (true)
            {
                var pace = Task.Delay(ShortestSleep, CancellationToken.None);
                await SkipAnswerAsync(stream, cancellationToken);
                await pace;
                await stream.WriteAsync(SleepPacket, cancellationToken);
            }
        }
        catch (IOException exception)
        {
            return (exception.InnerException as SocketException)?.SocketErrorCode switch
            {
                null or SocketError.Shutdown => ConnectionEnding.Orderly,
                SocketError.ConnectionReset => ConnectionEnding.Abrupt,
                _ => ConnectionEnding.Unknown,
            };
        }
    }

    // A proxy that answers immediately must not be asked in a tight loop.
    private static Task PauseIfRefusedAsync(long sent) =>
        Stopwatch.GetElapsedTime(sent) < ShortestSleep ? Task.Delay(PauseAfterRefusal) : Task.CompletedTask;

    // DO is answered by one packet, OK or an error.
    private static async Task SkipAnswerAsync(Stream stream, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(AnswerTimeout);
        var header = new byte[HeaderLength];
        await stream.ReadExactlyAsync(header, deadline.Token);
        var payload = new byte[header[0] | (header[1] << 8)];
        await stream.ReadExactlyAsync(payload, deadline.Token);
    }
}
