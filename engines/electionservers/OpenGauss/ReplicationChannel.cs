using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Ham4Db.ElectionServers.OpenGauss;

/// <summary>One <c>replconninfo</c> of an openGauss server.</summary>
/// <remarks>
/// It speaks the protocol itself, because <c>gsql</c> opens no replication connections, and Npgsql cannot choose the
/// local address by which the other server recognizes its standbys.
/// </remarks>
/// <param name="Local">This server's address.</param>
/// <param name="Remote">The other server's address and replication port.</param>
internal sealed record ReplicationChannel(IPAddress Local, IPEndPoint Remote)
{
    private const int ProtocolVersion = 3 << 16;
    private const int LongestMessage = 1 << 16;

    /// <returns>Null for an empty setting, or one without IP addresses.</returns>
    public static ReplicationChannel? Parse(string setting)
    {
        var values = setting
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(part => part.Split('=', 2))
            .ToLookup(pair => pair[0], pair => pair[^1]);
        return
            IPAddress.TryParse(values["localhost"].FirstOrDefault(), out var local)
            && IPAddress.TryParse(values["remotehost"].FirstOrDefault(), out var remote)
            && ushort.TryParse(values["remoteport"].FirstOrDefault(), CultureInfo.InvariantCulture, out var port)
            ? new(local, new(remote, port))
            : null;
    }

    public bool LeadsTo(string host) => IPAddress.TryParse(host, out var address) && address.Equals(Remote.Address);

    /// <summary>Logs in as a standby does, and returns the other server's term and the flushed end of its WAL.</summary>
    /// <exception cref="IOException">The server has refused the login, or has not responded.</exception>
    public async Task<Position> AskAsync(string user, string key, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout, TimeProvider.System);
        using var socket = new Socket(Local.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Bind(new IPEndPoint(Local, 0));
            await socket.ConnectAsync(Remote, limit.Token);
            await using var stream = new NetworkStream(socket);
            var options = key.Length > 0 ? $"options\0-c repl_uuid={key}\0" : "";
            var login =
                $"user\0{user}\0database\0replication\0replication\0true\0application_name\0ham4db-agent\0{options}";
            await RequestAsync(stream, [], [.. Number(ProtocolVersion), .. Text(login)], limit.Token);
            var version = await RequestAsync(stream, [(byte)'Q'], Text("IDENTIFY_VERSION"), limit.Token);
            var system = await RequestAsync(stream, [(byte)'Q'], Text("IDENTIFY_SYSTEM"), limit.Token);
            await stream.WriteAsync((byte[])[(byte)'X', .. Number(sizeof(int))], limit.Token);
            return version is [_, _, var term, ..] && system is [_, _, var end, ..]
                ? new(long.Parse(term, CultureInfo.InvariantCulture), ParseLsn(end))
                : throw new IOException($"{Remote} does not report its term.");
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException or FormatException)
        {
            throw new IOException($"{Remote} does not respond as a primary: {exception.Message}", exception);
        }
    }

    /// <summary>Reads a WAL position such as <c>0/238F190</c>.</summary>
    public static long ParseLsn(string text) =>
        text.Split('/') is [var high, var low]
            ? (long.Parse(high, NumberStyles.HexNumber, CultureInfo.InvariantCulture) << 32)
                + long.Parse(low, NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            : 0;

    private static byte[] Text(string text) => Encoding.UTF8.GetBytes(text + '\0');

    private static byte[] Number(int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    private static List<string> ParseRow(ReadOnlySpan<byte> message)
    {
        List<string> values = [];
        for (var rest = message[sizeof(short)..]; rest.Length > 0; )
        {
            var length = Math.Max(0, BinaryPrimitives.ReadInt32BigEndian(rest));
            values.Add(Encoding.UTF8.GetString(rest.Slice(sizeof(int), length)));
            rest = rest[(sizeof(int) + length)..];
        }

        return values;
    }

    // Returns the last row before the server is ready again.
    private async Task<List<string>> RequestAsync(
        Stream stream,
        byte[] kind,
        byte[] body,
        CancellationToken cancellationToken
    )
    {
        await stream.WriteAsync((byte[])[.. kind, .. Number(sizeof(int) + body.Length), .. body], cancellationToken);
        List<string> row = [];
        var header = new byte[1 + sizeof(int)];
        while (header[0] != 'Z')
        {
            await stream.ReadExactlyAsync(header, cancellationToken);
            var length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1)) - sizeof(int);
            var message = new byte[Math.Clamp(length, 0, LongestMessage)];
            await stream.ReadExactlyAsync(message, cancellationToken);
            switch ((char)header[0])
            {
                case 'D':
                    row = ParseRow(message);
                    break;
                case 'R' when message.Any(part => part != 0):
                    throw new IOException($"{Remote} asks for a password or for Kerberos.");
                case 'E':
                    var fields = Encoding.UTF8.GetString(message).Split('\0');
                    throw new IOException($"{Remote}: {Array.Find(fields, field => field.StartsWith('M'))?[1..]}");
            }
        }

        return row;
    }
}
