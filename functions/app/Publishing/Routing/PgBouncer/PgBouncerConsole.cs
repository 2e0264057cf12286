using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>A client for PgBouncer's admin console. The console needs the simple query protocol, which Npgsql lacks.</summary>
internal sealed class PgBouncerConsole(Stream stream) : IAsyncDisposable
{
    private const int ProtocolVersion = 196608;
    private const int TlsRequest = 80877103;
    private const int MaxMessageBytes = 1 << 20;
    private const int ColumnTrailerBytes = 19;

    private enum Authentication
    {
        Ok = 0,
        Cleartext = 3,
        Md5 = 5,
        Sasl = 10,
        SaslContinue = 11,
        SaslFinal = 12,
    }

    /// <summary>The last command was answered in full, so the connection can be used again.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>All of PgBouncer was paused through this connection, or the last <see cref="ProbeAsync"/> found it so.</summary>
    public bool IsAllPaused { get; private set; }

    /// <summary>Whether other processes can listen on the same port; null until that was read.</summary>
    public bool? SharesPort { get; set; }

    /// <summary>PgBouncer counts no failed connections, so this counts the readings without and with a server connection.</summary>
    public ConnectCounts Readings { get; set; } = new(Failed: 0, Answered: 0);

    public static async Task<PgBouncerConsole> ConnectAsync(
        PgBouncerAdmin admin,
        CancellationToken cancellationToken
    ) => new(await RouterSocket.ConnectAsync(admin, RequestTlsAsync, cancellationToken));

    public Task LogInAsync(string user, string password, CancellationToken cancellationToken) =>
        LogInAsync(user, password, "pgbouncer", cancellationToken);

    public async Task LogInAsync(string user, string password, string database, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(
            Frame([.. Number(ProtocolVersion), .. Bytes($"user\0{user}\0database\0{database}\0\0")]),
            cancellationToken
        );
        var scram = new ScramExchange(password);
        while (true)
        {
            var (type, body) = await ReadAsync(cancellationToken);
            if (type == 'Z')
            {
                return;
            }

            if (type == 'E')
            {
                throw new RouterException(ErrorOf(body));
            }

            var answer = type == 'R' ? Authenticate(body, user, password, scram) : null;
            if (answer is not null)
            {
                await stream.WriteAsync(Message('p', answer), cancellationToken);
            }
        }
    }

    /// <summary>Sends the commands in one write, so that a manager cannot die between them, and returns their rows.</summary>
    public async Task<List<Dictionary<string, string>>> RunAsync(
        IReadOnlyList<string> commands,
        CancellationToken cancellationToken
    )
    {
        IsIdle = false;
        await stream.WriteAsync(
            commands.SelectMany(command => Message('Q', Bytes(command + "\0"))).ToArray(),
            cancellationToken
        );
        List<Dictionary<string, string>> rows = [];
        List<string> columns = [];
        string? error = null;
        var pending = commands.Count;
        while (pending > 0)
        {
            var (type, body) = await ReadAsync(cancellationToken);
            switch (type)
            {
                case 'T':
                    columns = [.. ColumnsOf(body)];
                    break;
                case 'D':
                    rows.Add(columns.Zip(ValuesOf(body)).ToDictionary());
                    break;
                case 'E':
                    error ??= ErrorOf(body);
                    break;
                case 'Z':
                    pending--;
                    break;
            }
        }

        IsIdle = true;
        return error is null ? rows : throw new RouterException(error) { IsRejection = error == "admin access needed" };
    }

    /// <summary>
    /// Verifies the admin rights and looks for a global pause, which version 1.18 cannot show. PgBouncer checks both before
    /// it refuses to pause its own console, so the command changes nothing. It does leave an error in PgBouncer's log.
    /// </summary>
    public async Task ProbeAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(["PAUSE pgbouncer"], cancellationToken);
        }
        catch (RouterException exception) when (exception.IsRejection)
        {
            throw new RouterException("the manager's account is not in its admin_users") { IsRejection = true };
        }
        catch (RouterException exception) when (IsIdle)
        {
            IsAllPaused = exception.Message == "already suspended/paused";
        }
    }

    /// <summary>Pauses every database, and returns when their transactions have ended.</summary>
    public async Task PauseAllAsync(CancellationToken cancellationToken)
    {
        await RunAsync(["PAUSE"], cancellationToken);
        IsAllPaused = true;
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await stream.WriteAsync(Message('X', []));
        }
        catch (IOException)
        {
            // The connection is closed already.
        }
        finally
        {
            await stream.DisposeAsync();
        }
    }

    private static async Task RequestTlsAsync(Stream plain, CancellationToken cancellationToken)
    {
        var answer = new byte[1];
        await plain.WriteAsync(Frame(Number(TlsRequest)), cancellationToken);
        await plain.ReadExactlyAsync(answer, cancellationToken);
        if (answer[0] != 'S')
        {
            throw new RouterException("it does not accept TLS");
        }
    }

    private static byte[]? Authenticate(byte[] request, string user, string password, ScramExchange scram)
    {
        var data = request[4..];
        switch ((Authentication)BinaryPrimitives.ReadInt32BigEndian(request))
        {
            case Authentication.Ok:
                return null;
            case Authentication.Cleartext:
                return Bytes(password + "\0");
            case Authentication.Md5:
                return [.. "md5"u8, .. Md5([.. Md5(Bytes(password + user)), .. data]), 0];
            case Authentication.Sasl:
                return [.. "SCRAM-SHA-256\0"u8, .. Number(scram.First.Length), .. Bytes(scram.First)];
            case Authentication.SaslContinue:
                return Bytes(scram.Answer(Encoding.UTF8.GetString(data)));
            case Authentication.SaslFinal:
                scram.Verify(Encoding.UTF8.GetString(data));
                return null;
            default:
                throw new RouterException("its authentication method is not supported");
        }
    }

    private async Task<(char Type, byte[] Body)> ReadAsync(CancellationToken cancellationToken)
    {
        var header = new byte[5];
        await stream.ReadExactlyAsync(header, cancellationToken);
        var length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1));
        if (length is < 4 or > MaxMessageBytes)
        {
            throw new RouterException("it does not speak PostgreSQL's protocol");
        }

        var body = new byte[length - 4];
        await stream.ReadExactlyAsync(body, cancellationToken);
        return ((char)header[0], body);
    }

    private static IEnumerable<string> ColumnsOf(byte[] body)
    {
        var at = 2;
        while (at < body.Length)
        {
            var end = Array.IndexOf(body, (byte)0, at);
            yield return Encoding.UTF8.GetString(body, at, end - at);
            at = end + ColumnTrailerBytes;
        }
    }

    private static IEnumerable<string> ValuesOf(byte[] body)
    {
        var at = 2;
        while (at < body.Length)
        {
            var length = Math.Max(0, BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(at)));
            yield return Encoding.UTF8.GetString(body, at + 4, length);
            at += 4 + length;
        }
    }

    private static string ErrorOf(byte[] body) =>
        Encoding.UTF8.GetString(body).Split('\0').FirstOrDefault(field => field.StartsWith('M'))?[1..]
        ?? "unknown error";

    [SuppressMessage("Security", "CA5351", Justification = "PgBouncer's default auth_type requires it.")]
    private static byte[] Md5(byte[] data) => Bytes(Convert.ToHexStringLower(MD5.HashData(data)));

    private static byte[] Message(char type, byte[] body) => [(byte)type, .. Frame(body)];

    private static byte[] Frame(byte[] body) => [.. Number(body.Length + 4), .. body];

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static byte[] Number(int value)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }
}
