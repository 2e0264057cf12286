using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>The configured ZooKeeper ensemble. The keys of a cluster are written in one transaction.</summary>
internal sealed class ZooKeeperTarget(Ham4DbOptions options) : IKeyValueTarget, IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    private readonly SemaphoreSlim _turn = new(1);
    private ZooKeeperSession? _session;
    private (string Address, string User, string Password) _settings;
    private int _server;

    public string Name => $"zookeeper {options.ZkAddress}";

    public Task<PublishedEpoch> ReadFenceAsync(string fenceKey, CancellationToken cancellationToken) =>
        UseAsync(
            async (session, token) =>
            {
                var node = await session.FindAsync(PathOf(fenceKey), token);
                return node is null ? PublishedEpoch.None : new PublishedEpoch(node.Value, node.ModifiedIn);
            },
            cancellationToken
        );

    public Task<bool> TryWriteAsync(
        string fenceKey,
        PublishedEpoch seen,
        long epoch,
        IReadOnlyList<KeyValuePair<string, string>> pairs,
        CancellationToken cancellationToken
    ) =>
        UseAsync(
            async (session, token) =>
            {
                // A version starts again when a node is recreated; the transaction ID does not.
                var fence = await session.FindAsync(PathOf(fenceKey), token);
                if ((fence?.ModifiedIn ?? 0) != seen.Version)
                {
                    return false;
                }

                // Sorting puts each parent before its children.
                var nodes = new SortedDictionary<string, (string Value, int? Version)>(StringComparer.Ordinal)
                {
                    [PathOf(fenceKey)] = (epoch.ToString(CultureInfo.InvariantCulture), fence?.Version),
                };
                foreach (var (key, value) in pairs)
                {
                    var node = await session.FindAsync(PathOf(key), token);
                    nodes[PathOf(key)] = (value, node?.Version);
                }

                await AddParentsAsync(session, nodes, token);
                return await session.TryWriteAsync(nodes, token);
            },
            cancellationToken
        );

    public void Dispose()
    {
        _session?.Dispose();
        _turn.Dispose();
    }

    private static async Task AddParentsAsync(
        ZooKeeperSession session,
        SortedDictionary<string, (string Value, int? Version)> nodes,
        CancellationToken cancellationToken
    )
    {
        var missing = new Stack<string>(nodes.Where(node => node.Value.Version is null).Select(node => node.Key));
        while (missing.Count > 0)
        {
            var path = missing.Pop();
            var parent = path[..path.LastIndexOf('/')];
            if (
                parent.Length > 0
                && !nodes.ContainsKey(parent)
                && await session.FindAsync(parent, cancellationToken) is null
            )
            {
                nodes[parent] = ("", null);
                missing.Push(parent);
            }
        }
    }

    // ZooKeeper rejects empty names and some characters, which an alias can contain.
    private static string PathOf(string key) =>
        string.Concat(
            key.Split('/')
                .Select(name => name.Length == 0 ? "/%" : "/" + string.Concat(name.EnumerateRunes().Select(Escape)))
        );

    private static string Escape(Rune rune) =>
        Rune.IsControl(rune) || rune.Value is (>= 0xD800 and <= 0xF8FF) or >= 0xFFF0
            ? Uri.EscapeDataString(rune.ToString())
            : rune.ToString();

    private async Task<T> UseAsync<T>(
        Func<ZooKeeperSession, CancellationToken, Task<T>> use,
        CancellationToken cancellationToken
    )
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var settings = (options.ZkAddress, options.ZkUser, options.ZkPassword);
            if (settings != _settings)
            {
                Disconnect();
                _settings = settings;
            }

            return await TryServersAsync(use, cancellationToken);
        }
        catch
        {
            Disconnect();
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }

    // A write whose reply was lost is safe to repeat: it has changed the fence, so the repetition writes nothing.
    private async Task<T> TryServersAsync<T>(
        Func<ZooKeeperSession, CancellationToken, Task<T>> use,
        CancellationToken cancellationToken
    )
    {
        var servers = ZooKeeperAddress.Parse(_settings.Address) ?? [];
        var problem = "ZkAddress names no server";
        for (var failed = 0; failed < servers.Count; )
        {
            var server = servers[_server % servers.Count];
            var isNew = _session is null;
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(Limit);
            try
            {
                _session ??= new ZooKeeperSession(_settings.User, _settings.Password);
                if (isNew)
                {
                    await _session.ConnectAsync(server, limit.Token);
                }

                await _session.SyncAsync(limit.Token);
                return await use(_session, limit.Token);
            }
            catch (Exception exception)
                when (exception is IOException or SocketException or OperationCanceledException
                    && !cancellationToken.IsCancellationRequested
                )
            {
                Disconnect();
                problem = $"ZooKeeper {server.Host}:{server.Port} {Explain(exception)}";

                // An idle session expires, which says nothing against its server.
                if (isNew || limit.IsCancellationRequested)
                {
                    failed++;
                    _server = (_server + 1) % servers.Count;
                }
            }
        }

        throw new PublishException(problem);
    }

    private static string Explain(Exception exception) =>
        exception switch
        {
            OperationCanceledException => $"did not respond within {Limit.TotalSeconds:F0} s",
            EndOfStreamException => "closed the connection, as a server without a quorum does",
            _ => $"cannot be reached: {exception.Message}",
        };

    private void Disconnect()
    {
        _session?.Dispose();
        _session = null;
    }
}
