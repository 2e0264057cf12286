using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>Sends command lines to HAProxy's runtime API.</summary>
internal static class HAProxySocket
{
    // The list of sessions has 300 bytes for each.
    private const int MaxAnswerBytes = 32 << 20;

    // HAProxy admits ten connections by default, and all managers and clusters share them.
    private const int MaxConnections = 3;

    private static readonly ConcurrentDictionary<string, SemaphoreSlim> Gates = new(StringComparer.Ordinal);

    /// <summary>Sends all commands as one line, so that a manager cannot die between two of them.</summary>
    /// <returns>The responses that are not empty.</returns>
    public static async Task<string[]> SendAsync(
        HAProxyAdmin admin,
        IEnumerable<string> commands,
        CancellationToken cancellationToken
    )
    {
        var line = string.Join(';', commands);
        if (line.Length == 0)
        {
            return [];
        }

        var gate = Gates.GetOrAdd(admin.Address, _ => new SemaphoreSlim(MaxConnections));
        await gate.WaitAsync(cancellationToken);
        try
        {
            var answer = await ExchangeAsync(admin, line, cancellationToken);
            return answer.Split("\n\n", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        }
        finally
        {
            gate.Release();
        }
    }

    private static async Task<string> ExchangeAsync(
        HAProxyAdmin admin,
        string line,
        CancellationToken cancellationToken
    )
    {
        await using var stream = await RouterSocket.ConnectAsync(admin, requestTls: null, cancellationToken);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(line + "\n"), cancellationToken);
        var answer = new StringBuilder();
        var buffer = new byte[4096];
        while (answer.Length < MaxAnswerBytes)
        {
            var read = await ReadAsync(stream, buffer, cancellationToken);
            if (read == 0)
            {
                return answer.ToString();
            }

            answer.Append(Encoding.ASCII.GetString(buffer, 0, read));
        }

        throw new RouterException("its response is too long");
    }

    // With TLS 1.3, the refusal of a client's certificate arrives only after the handshake.
    private static async Task<int> ReadAsync(Stream stream, byte[] buffer, CancellationToken cancellationToken)
    {
        try
        {
            return await stream.ReadAsync(buffer, cancellationToken);
        }
        catch (IOException exception)
            when (stream is SslStream && exception.InnerException is { } and not SocketException)
        {
            throw new IOException(
                "it has ended the TLS session; check that it accepts this manager's certificate",
                exception
            );
        }
    }
}
