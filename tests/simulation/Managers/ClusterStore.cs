using Ham4Db.Simulator.Servers;
using Ham4Db.Storage;

namespace Ham4Db.Simulator.Managers;

/// <summary>
/// A connection to a shared store on the managed cluster, with the search and the timeouts of the real store. Each
/// logged write is a commit on the primary, and waits for a replica like any other.
/// </summary>
internal sealed class ClusterStore(World world, Tables tables, SimProcess process)
    : SimStore(world, tables),
        IServerStore
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan LeastPatience = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan SearchPause = TimeSpan.FromMilliseconds(100);

    private Task<Server> _current = Task.FromResult(FindWritable(world, process) ?? throw Unavailable());
    private TimeSpan _lostAt;
    private bool _hasStopped;

    public Task<bool> IsOnAsync(ServerMark mark, CancellationToken ct) => ReadAsync(() => true, ct).AsTask();

    protected override async ValueTask<T> ReadAsync<T>(Func<T> read, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= 2; attempt++)
        {
            var server = await FindCurrentAsync(cancellationToken);
            var call = new Call<Outcome<T>?>(World.Network, process, server) { IsRead = true };
            var reply = await call.SendAsync(
                answer => answer(server.IsWritable ? new(read()) : null),
                ReadTimeout,
                cancellationToken
            );
            if (reply.Value is { } outcome)
            {
                return outcome.Value;
            }

            Leave(server);
        }

        throw Unavailable();
    }

    protected override async Task<T> CommitAsync<T>(Func<T> write, CancellationToken cancellationToken)
    {
        var server = await FindCurrentAsync(cancellationToken);
        if (await TryCommitAsync(server, write, cancellationToken) is { } outcome)
        {
            return outcome.Value;
        }

        Leave(server);
        throw Unavailable();
    }

    // It needs no replica, but it waits for the lock of a commit that does.
    protected override async Task<T> CommitUnloggedAsync<T>(Func<T> write, CancellationToken cancellationToken)
    {
        var server = await FindCurrentAsync(cancellationToken);
        var call = new Call<Outcome<T>?>(World.Network, process, server);
        var reply = await call.SendAsync(Commit, WriteTimeout, cancellationToken);
        if (reply.Value is { } outcome)
        {
            return outcome.Value;
        }

        Leave(server);
        throw Unavailable();

        void Commit(Action<Outcome<T>?> answer)
        {
            if (Rows.WaitingCommits.Count > 0 || server.Host.IsDiskFull)
            {
                CommitLogged(server, write, answer);
            }
            else
            {
                answer(server.IsWritable ? new(write()) : null);
            }
        }
    }

    private static StoreUnavailableException Unavailable(bool isRefused = false) =>
        new("No server of the store accepts writes.") { IsRefused = isRefused };

    private static Server? FindWritable(World world, SimProcess process) =>
        world.Servers.Find(server =>
            server is { IsResponsive: true, IsWritable: true } && world.Network.Connects(process.Host, server.Host)
        );

    private async Task<Server> FindCurrentAsync(CancellationToken cancellationToken)
    {
        if (_current.IsCompleted)
        {
            return await _current;
        }

        if (_hasStopped)
        {
            throw Unavailable(isRefused: true);
        }

        var left = Patience - (World.Now - _lostAt);
        try
        {
            return await _current.WaitAsync(
                left > LeastPatience ? left : LeastPatience,
                process.Clock,
                cancellationToken
            );
        }
        catch (TimeoutException)
        {
            throw Unavailable();
        }
    }

    private void Leave(Server server)
    {
        if (_current.IsCompleted && _current.Result == server)
        {
            _lostAt = World.Now;
            _hasStopped =
                server.Listening is null && server.Host.Responds && World.Network.Connects(process.Host, server.Host);
            _current = SearchAsync();
        }
    }

    // A server is used again only when it has taken a write.
    private async Task<Server> SearchAsync()
    {
        while (true)
        {
            if (
                FindWritable(World, process) is { } server
                && await TryCommitAsync(server, () => true, CancellationToken.None) is not null
            )
            {
                return server;
            }

            await Task.Delay(SearchPause, process.Clock);
        }
    }

    private async Task<Outcome<T>?> TryCommitAsync<T>(Server server, Func<T> write, CancellationToken cancellationToken)
    {
        var call = new Call<Outcome<T>?>(World.Network, process, server);
        return (
            await call.SendAsync(answer => CommitLogged(server, write, answer), WriteTimeout, cancellationToken)
        ).Value;
    }

    private void CommitLogged<T>(Server server, Func<T> write, Action<Outcome<T>?> answer)
    {
        if (!server.IsWritable)
        {
            answer(null);
            return;
        }

        Rows.WaitingCommits.Add(answer);
        server.ClientsDisconnected += Disconnect;
        server.Insert(row: 0, End);

        void Disconnect() => End(isCommitted: false);

        void End(bool isCommitted)
        {
            Rows.WaitingCommits.Remove(answer);
            server.ClientsDisconnected -= Disconnect;
            if (isCommitted)
            {
                Rows.MoveTo(server.Host.Name);
            }

            answer(isCommitted ? new(write()) : null);
        }
    }

    private sealed record Outcome<T>(T Value);
}
