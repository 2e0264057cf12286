using Ham4Db.Core.Determinism;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>The idle connections that an engine keeps to one server process. They show how that process ends.</summary>
internal sealed class KeptConnection
{
    private static readonly TimeSpan OpeningTime = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan EndingTime = TimeSpan.FromMilliseconds(250);

    private readonly TaskCompletionSource _closed = new();
    private Task? _ending;
    private bool _isOpen;
    private bool _isTaken;

    public KeptConnection(World world, SimProcess client, Server server)
    {
        Peer = server.Process;
        Peer.After(OpeningTime, () => _isOpen = true);
        server.ShuttingDown += () => world.Network.Send(server.Host, client, Warn);
        Peer.Exited += () => world.Network.Send(server.Host, client, Close);
    }

    public SimProcess Peer { get; }

    public Task Closed => _closed.Task;

    /// <summary>The server has announced its shutdown.</summary>
    public bool WasWarned { get; private set; }

    /// <summary>A refusal can overtake the announcement, so the engines' ShutdownWatch waits for it once.</summary>
    public Task AwaitEndingAsync(TimeProvider clock) =>
        Closed.IsCompleted ? Closed : _ending ??= Closed.EndsWithinAsync(EndingTime, clock);

    public SimProcess? TakeForFence()
    {
        var isFree = _isOpen && !_isTaken && !Closed.IsCompleted;
        _isTaken = true;
        return isFree ? Peer : null;
    }

    public void GiveBack() => _isTaken = false;

    private void Warn()
    {
        WasWarned = _isOpen;
        Close();
    }

    private void Close() => _closed.TrySetResult();
}
