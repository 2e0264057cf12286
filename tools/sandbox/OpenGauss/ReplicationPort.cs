using System.Buffers.Binary;
using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies.OpenGauss;

/// <summary>The replication port of a stand-in's node. It checks the key, and responds to an agent's two questions.</summary>
internal sealed class ReplicationPort : IDisposable
{
    private const string ReadFacts = """
        SELECT concat_ws('|', opengauss.term(),
          CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END,
          CASE opengauss.current_setting('repl_auth_mode') WHEN 'uuid' THEN opengauss.current_setting('repl_uuid') ELSE '' END)
        """;

    private readonly TcpListener _listener;
    private readonly PostgreSqlNode _node;

    public ReplicationPort(PostgreSqlNode node)
    {
        _node = node;
        _listener = new(IPAddress.Parse(node.Host), 0);
        _listener.Start();
        _ = ListenAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    private static byte[] Number(int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    private static byte[] Message(char kind, byte[] body) =>
        [(byte)kind, .. Number(sizeof(int) + body.Length), .. body];

    private static byte[] Row(params string[] values) =>
        Message(
            'D',
            [
                0,
                (byte)values.Length,
                .. values.SelectMany(value => Number(value.Length).Concat(Encoding.ASCII.GetBytes(value))),
            ]
        );

    private static async Task<string> ReadAsync(Stream stream, int headerLength)
    {
        var header = new byte[headerLength];
        await stream.ReadExactlyAsync(header);
        var body = new byte[
            BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(headerLength - sizeof(int))) - sizeof(int)
        ];
        await stream.ReadExactlyAsync(body);
        return Encoding.ASCII.GetString(body);
    }

    private async Task ListenAsync()
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The topology has ended.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var connection = client;
        try
        {
            var stream = client.GetStream();
            var login = await ReadAsync(stream, sizeof(int));
            var facts = (await _node.QueryAsync<string>(ReadFacts))!.Split('|');
            if (facts[2].Length > 0 && !login.Contains($"repl_uuid={facts[2]}\0", StringComparison.Ordinal))
            {
                await stream.WriteAsync(Message('E', [.. "SFATAL\0MStandby UUID does not match primary UUID.\0\0"u8]));
                return;
            }

            await stream.WriteAsync(Message('R', Number(0)));
            while (true)
            {
                await stream.WriteAsync(Message('Z', [(byte)'I']));
                var isVersion = await ReadAsync(stream, 1 + sizeof(int)) == "IDENTIFY_VERSION\0";
                await stream.WriteAsync(isVersion ? Row("90204", "MPPDB", facts[0]) : Row("1", "1", facts[1]));
            }
        }
        catch (Exception exception) when (exception is IOException or DbException or TimeoutException)
        {
            // The agent has left, or the node is down.
        }
    }
}
