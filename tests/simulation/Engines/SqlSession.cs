using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>The connection beneath a simulated session, with its named locks.</summary>
internal abstract class SqlSession<TServer> : IAsyncDisposable
    where TServer : Server
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(25);

    private readonly Connection _connection = new();
    private readonly SimProcess _peer;
    private (string Uid, long Epoch)? _actsFor;
    private bool _isLost;
    private bool _hasCloseArrived;
    private int _onTheirWay;

    protected SqlSession(SqlEngine<TServer> engine, TServer server, SimProcess peer)
    {
        Engine = engine;
        Server = server;
        _peer = peer;
        _connection.HeardAt = engine.World.Now;
        engine.Process.Exited += Close;
    }

    public InstanceKey Key => Server.Key();

    protected SqlEngine<TServer> Engine { get; }

    protected TServer Server { get; }

    /// <summary>How long a statement waits for a silent server.</summary>
    protected abstract TimeSpan Patience { get; }

    public void ActFor(string uid, long epoch) => _actsFor = (uid, epoch);

    public Task<bool> TryLockAsync(string name, TimeSpan wait, CancellationToken cancellationToken) =>
        UntilAsync(() => TryLock(name), wait, cancellationToken);

    public Task ReleaseLockAsync(string name, CancellationToken cancellationToken) =>
        RunAsync(() => Release(name), cancellationToken);

    public Task LimitSilenceAsync(TimeSpan silence, CancellationToken cancellationToken) =>
        RunAsync(() => _connection.IdleLimit = silence, cancellationToken);

    public Task<bool> EndLockHoldersAsync(IReadOnlyList<string> names, CancellationToken cancellationToken) =>
        RunAsync(() => EndHolders(names), cancellationToken);

    public async Task<InstanceSnapshot> ProbeAsync(CancellationToken cancellationToken) =>
        Engine.Stamp(await RunAsync(() => Engine.Snapshot(Server), cancellationToken));

    public Task<ServerActivity?> ReadActivityAsync(CancellationToken cancellationToken) =>
        RunAsync<ServerActivity?>(() => new([], []), cancellationToken);

    public Task<EndedClients> KillClientConnectionsAsync(CancellationToken cancellationToken) =>
        RunAsync(() => new EndedClients(Server.DisconnectClients(), []), cancellationToken);

    public Task<bool> KillQueryAsync(long connectionId, CancellationToken cancellationToken) => throw NotSimulated();

    public Task SetDelayAsync(long seconds, CancellationToken cancellationToken) => throw NotSimulated();

    public ValueTask DisposeAsync()
    {
        Engine.Process.Exited -= Close;
        Close();
        return default;
    }

    protected static NotSimulatedException NotSimulated(
        [System.Runtime.CompilerServices.CallerMemberName] string name = ""
    ) => new(name);

    protected InstanceOperationException Refusal(string reason) => new($"{Key}: {reason}");

    protected async Task<bool> UntilAsync(Func<bool> holds, TimeSpan limit, CancellationToken cancellationToken)
    {
        var end = Engine.World.Now + limit;
        while (!await RunAsync(holds, cancellationToken))
        {
            if (Engine.World.Now >= end)
            {
                return false;
            }

            await Task.Delay(Poll, Engine.Process.Clock, cancellationToken);
        }

        return true;
    }

    protected Task ChangeAsync(string what, Action change, CancellationToken cancellationToken) =>
        RunAsync(() => Apply(what, change), cancellationToken);

    protected Task<T> RunAsync<T>(Func<T> statement, CancellationToken cancellationToken) =>
        SendAsync<T>(answer => answer(Execute(statement)), cancellationToken);

    /// <summary>Runs a statement that takes no simulated time, and fails if the connection is broken at this moment.</summary>
    protected Task RunAtOnceAsync(Action statement)
    {
        if (
            _isLost
            || _connection.IsClosed
            || _peer.IsDead
            || !Server.IsResponsive
            || !Engine.World.Network.Connects(Engine.Process.Host, Server.Host)
        )
        {
            throw new InstanceUnreachableException(CallFailure.Disconnected.At(Key));
        }

        statement();
        return Task.CompletedTask;
    }

    private bool Apply(string what, Action change)
    {
        Engine.World.TellChange(Engine.Process.Host, Server, what);
        change();
        return true;
    }

    /// <summary>Sends a request. One that times out or is canceled can still run later, and ends the session.</summary>
    private async Task<T> SendAsync<T>(
        Action<Action<(bool IsOpen, T? Value)>> serve,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        var failure = CallFailure.Disconnected;
        if (!_isLost)
        {
            _onTheirWay++;
            var call = new Call<(bool IsOpen, T? Value)>(Engine.World.Network, Engine.Process, Server) { Peer = _peer };
            var sent = call.SendAsync(serve, Patience, cancellationToken);
            await ((Task)sent).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (sent.IsCanceled)
            {
                Close();
            }

            var reply = await sent;
            if (reply.Value.IsOpen)
            {
                return reply.Value.Value!;
            }

            failure = reply.Failure ?? failure;
            Close();
        }

        throw new InstanceUnreachableException(failure.At(Key));
    }

    private (bool IsOpen, T? Value) Execute<T>(Func<T> statement)
    {
        _onTheirWay--;
        if (_hasCloseArrived)
        {
            _peer.Post(CloseOnServer);
        }

        Server.Locks.CloseIdle(Engine.World.Now);
        if (_connection.IsClosed || Server.Phase != ServerPhase.Running)
        {
            return (false, default);
        }

        _connection.HeardAt = Engine.World.Now;
        return (true, statement());
    }

    private void Close()
    {
        if (!_isLost)
        {
            _isLost = true;
            Engine.World.Network.Send(Engine.Process.Host, _peer, CloseOnServer);
        }
    }

    // TCP delivers in order, so the end of a connection never overtakes a statement.
    private void CloseOnServer()
    {
        _hasCloseArrived = true;
        if (_onTheirWay == 0)
        {
            Server.Locks.Close(_connection);
        }
    }

    private bool TryLock(string name)
    {
        var isHeld = Server.Locks.TryTake(name, _connection);
        if (isHeld && _actsFor is var (uid, epoch))
        {
            Server.Locks.TryTake(LockMark.Of(name, uid, epoch), _connection);
        }

        return isHeld;
    }

    private bool Release(string name)
    {
        Server.Locks.Release(name, _connection);
        if (_actsFor is var (uid, epoch))
        {
            Server.Locks.Release(LockMark.Of(name, uid, epoch), _connection);
        }

        return true;
    }

    private bool EndHolders(IReadOnlyList<string> names)
    {
        var holders = names
            .Select(Server.Locks.HolderOf)
            .OfType<Connection>()
            .Where(one => one != _connection)
            .ToList();
        holders.ForEach(Server.Locks.Close);
        return holders.Count > 0;
    }
}

/// <summary>The product has asked for something that the simulator does not model.</summary>
internal sealed class NotSimulatedException(string what) : Exception($"{what} is not simulated.");
