using System.Net;
using System.Net.Sockets;

namespace Ham4Db.Functions.Publishing;

/// <summary>A session with one server, for one request at a time. It owns no nodes or watches, and is left to expire.</summary>
internal sealed class ZooKeeperSession(string user, string password) : IDisposable
{
    private const int Create = 1;
    private const int GetData = 4;
    private const int SetData = 5;
    private const int Sync = 9;
    private const int Multi = 14;
    private const int Auth = 100;
    private const int Failure = -1;
    private const int AuthXid = -4;

    private const int NoNode = -101;
    private const int NoAuth = -102;
    private const int BadVersion = -103;
    private const int NodeExists = -110;

    private const int ReadPermission = 1;
    private const int AllPermissions = 31;
    private const int TimeoutMilliseconds = 10_000;
    private const int MaxReply = 4 * 1024 * 1024;

    private readonly TcpClient _client = new() { NoDelay = true };
    private int _xid;

    public async Task ConnectAsync(DnsEndPoint server, CancellationToken cancellationToken)
    {
        await _client.ConnectAsync(server.Host, server.Port, cancellationToken);

        // Protocol version, last transaction seen, timeout, session ID, session password, read-only.
        var hello = new JuteWriter().Int(0).Long(0).Int(TimeoutMilliseconds).Long(0).Buffer(new byte[16]).Bool(false);
        await ExchangeAsync(hello, cancellationToken);
        if (user.Length > 0)
        {
            var (error, _) = await CallAsync(
                Auth,
                new JuteWriter().Int(0).Text("digest").Text($"{user}:{password}"),
                cancellationToken
            );
            Ensure(error, "the login");
        }
    }

    /// <summary>Makes the server catch up with the leader, because a follower's reads can be stale.</summary>
    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        var (error, _) = await CallAsync(Sync, new JuteWriter().Text("/"), cancellationToken);
        Ensure(error, "to synchronize");
    }

    public async Task<ZooKeeperNode?> FindAsync(string path, CancellationToken cancellationToken)
    {
        var (error, reply) = await CallAsync(GetData, new JuteWriter().Text(path).Bool(false), cancellationToken);
        if (error == NoNode)
        {
            return null;
        }

        Ensure(error, $"to read {path}");

        // The data is followed by czxid, mzxid, ctime, mtime and version.
        var value = reply.Text();
        reply.Skip(sizeof(long));
        var modifiedIn = reply.Long();
        reply.Skip(2 * sizeof(long));
        return new ZooKeeperNode(value, modifiedIn, reply.Int());
    }

    /// <summary>Writes nodes in one transaction. A node without a version is created.</summary>
    /// <returns>False if a node is no longer as it was read.</returns>
    public async Task<bool> TryWriteAsync(
        SortedDictionary<string, (string Value, int? Version)> nodes,
        CancellationToken cancellationToken
    )
    {
        var request = new JuteWriter();
        foreach (var (path, (value, version)) in nodes)
        {
            request.Int(version is null ? Create : SetData).Bool(false).Int(-1).Text(path).Text(value);
            if (version is { } expected)
            {
                request.Int(expected);
            }
            else
            {
                // The flags of a persistent node are 0.
                WriteAcl(request).Int(0);
            }
        }

        request.Int(-1).Bool(true).Int(-1);
        var (error, reply) = await CallAsync(Multi, request, cancellationToken);
        error = error == 0 ? FirstError(reply) : error;
        if (error is NoNode or BadVersion or NodeExists)
        {
            return false;
        }

        Ensure(error, $"to write {nodes.Keys.First()}");
        return true;
    }

    public void Dispose() => _client.Dispose();

    private JuteWriter WriteAcl(JuteWriter request) =>
        user.Length == 0
            ? request.Int(1).Int(AllPermissions).Text("world").Text("anyone")
            : request.Int(2).Int(ReadPermission).Text("world").Text("anyone").Int(AllPermissions).Text("auth").Text("");

    // In a failed transaction every result is a failure, with the code 0 before the operation that caused it.
    private static int FirstError(JuteReader reply)
    {
        while (true)
        {
            var (type, isDone, error) = (reply.Int(), reply.Bool(), reply.Int());
            if (type != Failure || isDone)
            {
                return 0;
            }

            if (error != 0)
            {
                return error;
            }

            reply.Skip(sizeof(int));
        }
    }

    private static void Ensure(int error, string what)
    {
        if (error != 0)
        {
            var reason =
                error == NoAuth ? "the node's ACL does not allow it; check ZkUser and ZkPassword" : $"error {error}";
            throw new PublishException($"ZooKeeper refused {what}: {reason}") { ConcernsOneKey = true };
        }
    }

    private async Task<(int Error, JuteReader Reply)> CallAsync(
        int operation,
        JuteWriter body,
        CancellationToken cancellationToken
    )
    {
        _xid++;
        var xid = operation == Auth ? AuthXid : _xid;
        var reply = await ExchangeAsync(
            new JuteWriter().Int(xid).Int(operation).Raw(body.ToArray()),
            cancellationToken
        );
        var (answered, _, error) = (reply.Int(), reply.Long(), reply.Int());
        return answered == xid ? (error, reply) : throw new IOException("the reply belongs to another request");
    }

    private async Task<JuteReader> ExchangeAsync(JuteWriter request, CancellationToken cancellationToken)
    {
        var stream = _client.GetStream();
        await stream.WriteAsync(new JuteWriter().Buffer(request.ToArray()).ToArray(), cancellationToken);
        var header = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(header, cancellationToken);
        var length = new JuteReader(header).Int();
        if (length is < 0 or > MaxReply)
        {
            throw new IOException("the server does not speak ZooKeeper's protocol");
        }

        var reply = new byte[length];
        await stream.ReadExactlyAsync(reply, cancellationToken);
        return new JuteReader(reply);
    }
}
