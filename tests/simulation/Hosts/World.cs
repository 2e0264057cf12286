using Ham4Db.Core.Determinism;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Hosts;

/// <summary>What the parts of one round share.</summary>
internal sealed class World
{
    private int _reigns;

    /// <param name="isVerbose">The transcript includes the logs of managers and agents.</param>
    public World(int seed, bool isVerbose)
    {
        Scheduler = new Scheduler(seed);
        Network = new Network(Scheduler);
        IsVerbose = isVerbose;
    }

    /// <summary>A manager or an agent has changed a server.</summary>
    public event Action<Host, Server>? ServerChanged;

    /// <summary>A manager is about to write to its store.</summary>
    public event Action? StoreWriting;

    public event Action? WritesGranted;

    public event Action? ServerStarted;

    public Scheduler Scheduler { get; }

    public Network Network { get; }

    public bool IsVerbose { get; }

    public List<Host> Hosts { get; } = [];

    public List<Server> Servers { get; } = [];

    public List<(TimeSpan At, string Text)> Transcript { get; } = [];

    /// <summary>The rows that a replica has ever received.</summary>
    public HashSet<long> ReplicatedRows { get; } = [];

    /// <summary>The rows that a complete export or a kept data directory holds.</summary>
    public HashSet<long> SavedRows { get; } = [];

    /// <summary>Something has happened that the judge has not looked at yet.</summary>
    public bool HasChanged { get; set; }

    public TimeSpan Now => Scheduler.Now;

    public Host AddHost(string name, TimeSpan distance = default)
    {
        var host = new Host(name, $"10.0.0.{Hosts.Count + 1}") { Distance = distance };
        Hosts.Add(host);
        return host;
    }

    public Server? Find(string address) => Servers.Find(server => server.Host.Address == address);

    /// <summary>Numbers the grants of writes.</summary>
    public int NextReign()
    {
        WritesGranted?.Invoke();
        return ++_reigns;
    }

    public void TellStart(Server server)
    {
        Tell($"{server} has started, {(server.AcceptsWrites ? "WRITABLE" : "read-only")}");
        ServerStarted?.Invoke();
    }

    public void Tell(string text)
    {
        Scheduler.Note(StableHash.Of(text));
        Transcript.Add((Now, text));
        HasChanged = true;
    }

    public void TellChange(Host actor, Server server, string what)
    {
        Tell(actor == server.Host ? $"{server}'s agent {what}" : $"{actor} on {server}: {what}");
        ServerChanged?.Invoke(actor, server);
    }

    public void TellStoreWrite(string rowKey, int length)
    {
        Scheduler.Note(StableHash.Of(rowKey) + length);
        StoreWriting?.Invoke();
    }
}
