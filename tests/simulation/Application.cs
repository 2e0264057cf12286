using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator;

/// <summary>A commit that its client was told has succeeded.</summary>
/// <param name="Reign">The grant of writes under which the server executed it.</param>
internal sealed record Acknowledgment(long Row, Server Server, int Reign, TimeSpan BeganAt, TimeSpan At);

/// <summary>
/// A client on every database host, which writes to its own server whenever that accepts writes. No partition
/// separates it from a former primary, so it is the worst case for a split brain.
/// </summary>
internal sealed class Application(World world)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan CommitPatience = TimeSpan.FromSeconds(1);

    private readonly Dictionary<Server, TimeSpan> _waitingSince = [];
    private readonly HashSet<Server> _writable = [];
    private long _rows;

    private int _newestReign;

    public event Action<Acknowledgment>? Acknowledged;

    public void Start() => world.Scheduler.Nature.Every(Interval, () => world.Servers.ForEach(Write));

    /// <summary>Writes as soon as a server begins to accept writes, so that no window is too short.</summary>
    public void OnChange()
    {
        foreach (var server in world.Servers)
        {
            if (!server.AcceptsWrites || !server.IsResponsive)
            {
                _writable.Remove(server);
            }
            else if (_writable.Add(server))
            {
                _waitingSince.Remove(server);
                Write(server);
            }
        }
    }

    /// <summary>Executes an INSERT on a server now.</summary>
    public void Insert(Server server)
    {
        var (row, reign, began) = (++_rows, server.Reign, world.Now);
        server.Insert(row, Answer);

        void Answer(bool isCommitted)
        {
            _waitingSince.Remove(server);
            if (isCommitted)
            {
                _newestReign = Math.Max(_newestReign, reign);
                server.RetakeReign(_newestReign);
                Acknowledged?.Invoke(new(row, server, reign, began, world.Now));
            }
        }
    }

    private void Write(Server server)
    {
        var isWaiting = _waitingSince.TryGetValue(server, out var since) && world.Now - since < CommitPatience;
        if (server.AcceptsWrites && !isWaiting)
        {
            _waitingSince[server] = world.Now;
            server.Process.After(world.Scheduler.Between(0.1, 2), () => Insert(server));
        }
    }
}
